using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// Reads the keys from a snapshot, as <see cref="KeyWriter"/> or an earlier release has written them. The keys of a part (a separate file
/// of the snapshot) get their own leaves of the key tree, so that the next snapshot can refer to that part.
/// </summary>
/// <param name="fields">Reads the snapshot's main section of fields.</param>
/// <param name="parts">Reads the snapshot's parts.</param>
/// <param name="version">The number of the snapshot's format.</param>
/// <param name="state">Receives the keys.</param>
/// <param name="payloads">Finds their large values.</param>
internal sealed class KeyLoader(SnapshotReader fields, SnapshotParts parts, int version, QueueState state, PayloadLoader payloads)
{
    private const string Impossible = "the snapshot contains a key in an impossible state";

    private byte[] _previous = [];
    private ulong _revision;

    /// <summary>Whether the next key must start a new leaf, because it is the first key of a part or the first after a part.</summary>
    private bool _startsLeaf;

    /// <summary>The leaf that was last started at the boundary of a part.</summary>
    private int _started;

    private bool HasLargeValues => version >= 7;

    private bool HasAccounts => version >= 3;

    private bool HasParts => state.Level >= FeatureLevel.SharedSnapshotParts;

    public void Load()
    {
        _revision = fields.UInt64();
        var left = HasParts ? fields.UInt32() : (uint)fields.Count(QueueLimits.KeyValuesMax, QueueSnapshot.KeyBytesMin);
        SnapshotReader.Require(left <= QueueLimits.KeyValuesMax, "the snapshot exceeds a limit");
        while (left > 0)
        {
            var key = fields.Bytes(QueueLimits.KeyNameBytesMax).ToArray();
            if (HasParts && key.Length == 0)
            {
                left -= LoadPart(left);
            }
            else
            {
                Load(key, fields);
                left--;
            }
        }

        state.Keys.RestoreRevision(_revision);
        state.KeyParts.CleanVersion = state.Keys.Leaves.EndVersion();
    }

    /// <returns>The number of keys in the part.</returns>
    private uint LoadPart(uint most)
    {
        var count = fields.UInt32();
        SnapshotReader.Require(count > 0 && count <= most, "the snapshot is shorter than its counts say");
        var reader = parts.Next(fields.UInt32());
        var largeBefore = state.Keys.Large.Count;
        _startsLeaf = true;
        for (var i = 0; i < count; i++)
        {
            Load(reader.Bytes(QueueLimits.KeyNameBytesMax).ToArray(), reader);
        }

        SnapshotReader.Require(!reader.HasMore, "the snapshot contains extra bytes");
        _startsLeaf = true;
        var leaves = new List<int>();
        for (var leaf = _started; leaf != 0; leaf = state.Keys.Leaves[leaf].Next)
        {
            leaves.Add(leaf);
        }

        if (parts.OpenFile() is { } file)
        {
            state.KeyParts.Add(new(file, (int)count, [.. leaves], state.Keys.Leaves.EndVersion(), state.Keys.Large.Count > largeBefore));
        }

        return count;
    }

    /// <summary>Reads the fields that follow the name of a key.</summary>
    private void Load(byte[] key, SnapshotReader reader)
    {
        var value = reader.Bytes(QueueLimits.ValueBytesMax).ToArray();
        var saved = new KeyRecord
        {
            Revision = reader.UInt64(),
            Expires = reader.UInt64(),
            Account = HasAccounts ? reader.UInt32() : 0,
        };
        SnapshotReader.Require(
            key.Length > 0
                && saved.Revision > 0
                && saved.Revision <= _revision
                && (state.IsBounded || !Times.HasPassed(saved.Expires, state.Clock)),
            Impossible
        );
        SnapshotReader.Require(!HasParts || key.AsSpan().SequenceCompareTo(_previous) > 0, "the snapshot's keys are out of order");
        _previous = key;
        if (_startsLeaf)
        {
            _started = state.Keys.StartLeaf(key);
            _startsLeaf = false;
        }

        var length = HasLargeValues ? reader.UInt32() : 0;
        if (length > 0)
        {
            SnapshotReader.Require(
                value.Length == 0 && length <= QueueLimits.ValueBytesMax && LargeValues.Takes(key, (int)length),
                Impossible
            );
            var place = new RecordLocation(reader.UInt32(), reader.UInt32(), length);
            SnapshotReader.Require(reader == fields || place.Chunk > 0, Impossible);
            saved.Large = payloads.Add(place, hasHeaders: false);
            saved.ValueHash = reader.UInt64();
        }

        SnapshotReader.Require(
            length > 0 ? state.Keys.Restore(key, saved) : state.Keys.Restore(key, value, saved.Revision, saved.Expires, saved.Account),
            "the snapshot contains a key or its value twice"
        );
    }
}
