using Wetware.Fuzz.Raft;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>The payloads that stay in the snapshot from which they were loaded.</summary>
public sealed class StoredPayloadTests
{
    /// <summary>A later snapshot can refer to such a chunk as a whole, and a snapshot with an oversized chunk cannot be loaded.</summary>
    [Theory]
    [InlineData(-1, 2)]
    [InlineData(0, 3)]
    [InlineData(1, 3)]
    public void A_record_that_does_not_fit_in_its_chunk_begins_the_next(int slack, int recordsPerChunk)
    {
        const int Length = 100;
        var bytes = PayloadRecord.Bytes(Length);
        using var store = new PayloadStore(MemoryPayloadFiles.Tiny with { ChunkBytes = (3 * bytes) + slack });
        for (var i = 0; i < 7; i++)
        {
            var place = store.AddStored(i * bytes, Length, hasHeaders: false);
            Assert.Equal(i % recordsPerChunk * bytes, place.Start);
        }
    }
}
