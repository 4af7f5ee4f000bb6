using System.Buffers.Binary;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue.Snapshots;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>Adding the consecutive payloads of a snapshot in one step has the effect of adding them one by one.</summary>
public sealed class PayloadLoaderTests
{
    private const string OutsideChunk = "the snapshot contains a payload outside its chunk";

    /// <summary>Chunk 0 stands for individually copied records. The five records of 24, 24, 24, 32 and 120 bytes fill chunk 1.</summary>
    [Theory]
    [InlineData(0U, 1U)]
    [InlineData(0U, 0U)]
    [InlineData(1U, 1U)]
    public void Consecutive_payloads_get_the_locations_and_counts_of_single_ones(uint chunk, uint shortest)
    {
        using var single = new QueueState(PayloadOptions.InMemory);
        using var joined = new QueueState(PayloadOptions.InMemory);
        var first = new RecordLocation(chunk, 0, 8);
        var places = Following(first, shortest, 8, 9, 100);
        var loader = Load(single, chunkBytes: 224, first);
        var expected = Array.ConvertAll(places, place => loader.Add(place.Record, place.HasHeaders));
        var messages = new Message[places.Length];

        var bytes = Load(joined, chunkBytes: 224, first).AddConsecutive(places, messages);

        Assert.Equal(shortest + 117UL, bytes);
        Assert.Equal(expected.Select(FieldsOf), messages.Select(static message => FieldsOf(message.Payload)));
        Assert.Equal(single.Payloads.BytesUsed, joined.Payloads.BytesUsed);
        Assert.Equal(single.Payloads.BytesStored, joined.Payloads.BytesStored);
        Assert.Equal(ChunksOf(single), ChunksOf(joined));
    }

    [Theory]
    [InlineData(72, 0, 0)] // The payload is empty.
    [InlineData(72, 0, 9)] // The record ends after the chunk.
    [InlineData(72, 8, 8)] // The records would fit, but not from their start.
    [InlineData(72, 0, QueueLimits.StoredBytesMax + 1)]
    [InlineData(72, 0, int.MaxValue)] // The size of the record would overflow.
    [InlineData(2 * Limits.PayloadChunkBytes, Limits.PayloadChunkBytes - 48, 8)] // No location can hold the start of the record.
    public void A_range_with_a_bad_last_record_is_refused_and_claims_nothing(int chunkBytes, int start, int lastLength)
    {
        using var state = new QueueState(PayloadOptions.InMemory);
        var first = new RecordLocation(1, (uint)start, 8);
        var loader = Load(state, chunkBytes, first);
        var places = Following(first, 8, (uint)lastLength);
        var before = ChunksOf(state);

        var refusal = Assert.Throws<QueueSnapshotException>(() => loader.AddConsecutive(places, new Message[2]));

        Assert.Equal(OutsideChunk, refusal.Message);
        Assert.Equal(before, ChunksOf(state));
        loader.Add(places[0].Record, hasHeaders: false);
        Assert.Throws<QueueSnapshotException>(() => loader.Add(places[1].Record, hasHeaders: false));
    }

    [Fact]
    public void Overlapping_ranges_cannot_claim_more_than_their_chunk()
    {
        using var state = new QueueState(PayloadOptions.InMemory);
        var first = new RecordLocation(1, 0, 8);
        var loader = Load(state, chunkBytes: 72, first);
        var places = Following(first, 8, 8);
        loader.AddConsecutive(places, new Message[2]);

        var refusal = Assert.Throws<QueueSnapshotException>(() => loader.AddConsecutive(places, new Message[2]));

        Assert.Equal(OutsideChunk, refusal.Message);
    }

    /// <summary>Starts to load a snapshot that has one chunk, and adds its first record.</summary>
    private static PayloadLoader Load(QueueState state, int chunkBytes, RecordLocation first)
    {
        // The fields are the number of chunks, the length of the chunk, and a checksum that nothing compares.
        var fields = new byte[3 * sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(fields, 1);
        BinaryPrimitives.WriteInt32LittleEndian(fields.AsSpan(sizeof(int)), chunkBytes);
        var snapshot = new BytesInMemory(fields);
        state.Payloads.Attach(snapshot);
        var loader = new PayloadLoader(state);
        loader.LoadChunks(new SnapshotReader(snapshot, 0));
        loader.Add(first, hasHeaders: false);
        return loader;
    }

    /// <summary>The records that directly follow another one. Every second one has headers.</summary>
    private static (RecordLocation Record, bool HasHeaders)[] Following(RecordLocation previous, params ReadOnlySpan<uint> lengths)
    {
        var places = new (RecordLocation Record, bool HasHeaders)[lengths.Length];
        for (var i = 0; i < places.Length; i++)
        {
            previous = previous.Next(lengths[i]);
            places[i] = (previous, int.IsOddInteger(i));
        }

        return places;
    }

    private static (int Chunk, int Start, int Length, bool HasHeaders) FieldsOf(PayloadLocation place) =>
        (place.Chunk, place.Start, place.Length, place.HasHeaders);

    private static List<(int Used, int Live)> ChunksOf(QueueState state) =>
        [.. state.Payloads.Chunks.All.Select(static chunk => (chunk.Used, chunk.Live))];
}
