using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>Tells a state where its payloads are in a snapshot, without reading them.</summary>
/// <param name="state">The state, to which the snapshot is attached.</param>
internal sealed class PayloadLoader(QueueState state)
{
    /// <summary>
    /// An upper bound on the bytes of a snapshot's index parts, given the limits on messages and keys. A snapshot that claims more is
    /// rejected.
    /// </summary>
    private const ulong IndexBytesMax =
        ((ulong)Limits.SlotsMax * 2 * SavedMessageFormat.BytesMax) + ((ulong)QueueLimits.KeyValuesMax * 2 * QueueLimits.KeyNameBytesMax);

    private const string OutsideChunk = "the snapshot contains a payload outside its chunk";

    private readonly Dictionary<uint, Chunk> _chunks = [];
    private Chunk? _previous;

    /// <summary>The position in the snapshot of the next whole chunk of payloads, or of the next individually copied payload.</summary>
    private long _position = sizeof(uint);

    /// <summary>The byte range of the snapshot that holds the index parts (the files with messages and keys).</summary>
    public (long Start, long End) IndexParts { get; private set; }

    /// <summary>
    /// Reads the lengths of the whole chunks, and from cluster level 8 on their labels (stable ids) and the total length of the index
    /// parts.
    /// </summary>
    public void LoadChunks(SnapshotReader reader)
    {
        var hasLabels = state.Level >= Protocol.FeatureLevel.SharedSnapshotParts;
        var bytesMax = Math.Max(Limits.PayloadChunkBytes, PayloadRecord.Bytes(QueueLimits.StoredBytesMax));
        for (var left = reader.Count(Limits.PayloadChunksMax, sizeof(uint)); left > 0; left--)
        {
            var bytes = reader.UInt32();
            SnapshotReader.Require(bytes > 0 && bytes <= bytesMax, "the snapshot exceeds a limit");
            var name = hasLabels ? reader.UInt32() : (uint)_chunks.Count + 1;
            SnapshotReader.Require(name > 0 && !_chunks.ContainsKey(name), "the snapshot has two chunks with one label");
            var chunk = state.Payloads.AddChunk(_position, (int)bytes, name);
            SnapshotReader.Require(chunk.File is null || chunk.File.Length == bytes, "the snapshot refers to a wrong file");
            _chunks.Add(name, chunk);
            _position += bytes;
        }

        var indexBytes = hasLabels ? reader.UInt64() : 0;
        SnapshotReader.Require(indexBytes <= IndexBytesMax, "the snapshot exceeds a limit");
        IndexParts = (_position, _position + (long)indexBytes);
        _position = IndexParts.End;
    }

    /// <summary>Adds the payload of the next message.</summary>
    public PayloadLocation Add(RecordLocation place, bool hasHeaders)
    {
        SnapshotReader.Require(place.Length <= QueueLimits.StoredBytesMax, "the snapshot exceeds a limit");
        var bytes = PayloadRecord.Bytes((int)place.Length);
        if (place.Chunk == 0)
        {
            _position += bytes;
            return state.Payloads.AddStored(_position - bytes, (int)place.Length, hasHeaders);
        }

        var chunk = _previous?.Label == place.Chunk ? _previous : _chunks.GetValueOrDefault(place.Chunk);
        SnapshotReader.Require(
            chunk is not null
                && bytes > 0
                && place.Start < Limits.PayloadChunkBytes
                && place.Start % PayloadRecord.Alignment == 0
                && Math.Max(place.Start, chunk.Live) + bytes <= chunk.Used,
            OutsideChunk
        );
        if (_previous != chunk)
        {
            _previous?.Next = chunk;
            _previous = chunk;
        }

        state.Payloads.Claim(chunk, bytes, (int)place.Length);
        return new(chunk.Number, (int)place.Start, (int)place.Length, hasHeaders);
    }

    /// <summary>
    /// Adds the payloads of messages whose records directly follow the previously added record. It has the effect of an <see cref="Add"/>
    /// for each, but counts the records of a chunk in one step.
    /// </summary>
    /// <returns>The bytes of all these payloads.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SuppressMessage("Maintainability", "CA1517", Justification = "It writes fields of the elements.")]
    public ulong AddConsecutive(ReadOnlySpan<(RecordLocation Record, bool HasHeaders)> places, Span<Message> messages)
    {
        var payloadBytes = 0UL;
        if (places[0].Record.Chunk == 0)
        {
            for (var i = 0; i < places.Length; i++)
            {
                messages[i].Payload = Add(places[i].Record, places[i].HasHeaders);
                payloadBytes += places[i].Record.Length;
            }

            return payloadBytes;
        }

        var chunk = _previous;
        Core.Invariant.Check(chunk is not null);
        var recordBytes = 0L;
        for (var i = 0; i < places.Length; i++)
        {
            var (record, hasHeaders) = places[i];
            SnapshotReader.Require(
                record is { Length: > 0 and <= QueueLimits.StoredBytesMax, Start: < Limits.PayloadChunkBytes },
                OutsideChunk
            );
            messages[i].Payload = new(chunk.Number, (int)record.Start, (int)record.Length, hasHeaders);
            recordBytes += PayloadRecord.Bytes((int)record.Length);
            payloadBytes += record.Length;
        }

        SnapshotReader.Require(Math.Max(places[0].Record.Start, chunk.Live) + recordBytes <= chunk.Used, OutsideChunk);
        state.Payloads.Claim(chunk, (int)recordBytes, (int)payloadBytes);
        return payloadBytes;
    }

    /// <summary>Called after the last message. Verifies the payloads of a small state, and copies them to memory if they fit.</summary>
    /// <param name="end">The position in the snapshot at which the payloads must end.</param>
    /// <param name="cacheBytes">Bytes of payloads that fit in memory.</param>
    public void End(long end, long cacheBytes)
    {
        SnapshotReader.Require(_position == end && _chunks.Values.All(static chunk => chunk.Live > 0), "the snapshot lacks payloads");
        if (state.Payloads.BytesStored > Limits.PayloadBytesCopied)
        {
            return;
        }

        try
        {
            Compaction.ReadAll(state, areMoved: state.Payloads.BytesUsed <= cacheBytes, skipsDamagedFiles: true);
        }
        catch (IOException damage)
        {
            throw new QueueSnapshotException(damage.Message);
        }
    }
}
