using Wetware.Core;
using Wetware.Raft.Driver.Wire;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// On a follower: fetches the snapshot that a leader has offered, with a window of chunks in flight. The core gets the leader's message only when the
/// snapshot is on the disk. An interrupted transfer continues after the stored chunks, also in the next life.
/// </summary>
internal sealed class SnapshotDownload(RawNode node, ReplicaFolder folder, Peers peers, IReplicaHost host) : IDisposable
{
    /// <summary>The most chunks in flight. They take the room that the entries for this member would.</summary>
    private const int WindowChunksMax = DriverLimits.WindowBytesMax / DriverLimits.BatchBytesMax;

    // The leader's message, while its snapshot is being fetched or waits for TryTake. Invariant: only one of the next two is set.
    private Message _offer;
    private SnapshotReceiver? _receiver;
    private Snapshot? _stored;
    private SnapshotReference _wanted;
    private long _offset;
    private int _silentTicks;

    // The end of the bytes that were asked for, and how far that may be ahead. The window grows with each chunk, so it doubles in each round
    // trip. Silence halves it, and a gap begins anew with one chunk.
    private long _asked;
    private long _windowBytes;

    private SnapshotStore Store => folder.Disk.Snapshots;

    private LogIndex Index => _offer.Snapshot?.Metadata.Index ?? LogIndex.Zero;

    /// <summary>Whether a snapshot is on the disk, and waits for <see cref="TryTake"/>.</summary>
    public bool IsComplete => _stored is not null;

    /// <summary>Handles a leader's offer. Returns false if the core can answer it without the data, because it is outdated.</summary>
    public bool TryBegin(in Message offer)
    {
        if (IsOutdated(offer))
        {
            return false;
        }

        Invariant.Check(SnapshotReference.TryDecode(offer.Snapshot!.Data.Span, out var wanted));
        if (IsComplete || (offer.Term, offer.Snapshot.Metadata.Index).CompareTo((_offer.Term, Index)) < 0)
        {
            return true;
        }

        if (offer.Snapshot.Metadata.Index != Index || wanted != _wanted)
        {
            Dispose();
            if (!TryOpen(offer.Snapshot.Metadata, wanted))
            {
                return true;
            }
        }

        _offer = offer;
        _silentTicks = 0;
        Rewind();
        return true;
    }

    /// <summary>Stores a chunk, if it is the next one.</summary>
    public void Receive(ref FieldReader fields)
    {
        var (index, checksum, offset) = (new LogIndex(fields.Bounded()), fields.Number(), (long)fields.Bounded());
        var chunk = fields.Bytes();
        fields.RequireEnd();
        if (_receiver is null || index != Index || checksum != _wanted.Checksum)
        {
            return;
        }

        if (offset != _offset)
        {
            if (offset > _offset && _windowBytes > 0)
            {
                Rewind();
            }

            return;
        }

        try
        {
            FieldReader.Require(_receiver.Take(chunk) is null, "more bytes than its snapshot");
            _offset += chunk.Length;
            _silentTicks = 0;
            if (_offset < _wanted.Bytes)
            {
                FillWindow(chunk.Length);
                return;
            }

            // A wrong checksum means that the first chunks are from another leader, which has encoded the state differently. The receiver
            // then discards them, and the next offer starts from the beginning.
            _ = _receiver.End(_wanted.Checksum, out _stored);
            _receiver = null;
        }
        catch (DiskFullException failure)
        {
            GiveUp(failure);
        }

        if (_stored is null)
        {
            Dispose();
        }
    }

    public void Tick()
    {
        if (_receiver is null)
        {
            return;
        }

        if (++_silentTicks >= DriverLimits.SilenceTicks)
        {
            Dispose();
        }
        else if (_silentTicks % DriverLimits.RetryTicks == 0)
        {
            _windowBytes -= _windowBytes / 2;
            Fetch(_offset);
        }
    }

    /// <summary>Ends a transfer that the log has overtaken. This member may be about to store its own snapshot at the same index.</summary>
    public void DropIfOutdated()
    {
        if (_receiver is not null && IsOutdated(_offer))
        {
            Dispose();
        }
    }

    /// <summary>Returns the leader's message with the stored snapshot, once.</summary>
    public bool TryTake(out Message message)
    {
        message = _offer with { Snapshot = _stored };
        if (_stored is null)
        {
            return false;
        }

        _stored = null;
        Dispose();
        return true;
    }

    /// <summary>Closes the file, whose chunks stay.</summary>
    public void Dispose()
    {
        _receiver?.Dispose();
        _receiver = null;
        _offer = default;
    }

    private bool IsOutdated(in Message offer) =>
        offer.Term < node.HardState.Term || offer.Snapshot!.Metadata.Index <= node.HardState.Commit;

    private bool TryOpen(in SnapshotMetadata metadata, SnapshotReference wanted)
    {
        try
        {
            var writer = Store.Begin(folder.Log.Id, metadata);
            if (writer.Bytes > wanted.Bytes)
            {
                writer.Dispose();
                writer = Store.BeginAnew(folder.Log.Id, metadata);
            }

            _receiver = new(writer, wanted.Bytes);
            (_wanted, _offset) = (wanted, _receiver.From);
            Store.DeletePartial();
            return true;
        }
        catch (DiskFullException failure)
        {
            GiveUp(failure);
            return false;
        }
    }

    private void GiveUp(DiskFullException failure)
    {
        Dispose();
        Store.DeletePartial();
        host.Warn(new StorageException($"the leader's snapshot could not be stored: {failure.Message}", failure));
    }

    private void Rewind()
    {
        _asked = _offset;
        _windowBytes = 0;
        Fetch(_offset);
    }

    /// <param name="chunkBytes">The size of the leader's chunks.</param>
    private void FillWindow(int chunkBytes)
    {
        FieldReader.Require(chunkBytes > 0, "an empty chunk");
        _windowBytes = Math.Clamp(_windowBytes + chunkBytes, 2L * chunkBytes, (long)WindowChunksMax * chunkBytes);
        for (_asked = Math.Max(_asked, _offset); _asked < Math.Min(_offset + _windowBytes, _wanted.Bytes); _asked += chunkBytes)
        {
            Fetch(_asked);
        }
    }

    private void Fetch(long offset)
    {
        peers.Begin(FrameKind.Fetch, _offer.From).Number(Index.Value).Number(_wanted.Checksum).Number((ulong)offset);
        peers.Send(_offer.From);
    }
}
