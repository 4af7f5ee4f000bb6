using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The queues for some registrable domains of a crawl, in one placement group.</summary>
/// <param name="Urls">Their frontier.</param>
/// <param name="Archive">Their WARC records, if the crawl keeps them.</param>
internal readonly record struct CrawlPartition(QueueId Urls, QueueId Archive = default)
{
    /// <summary>Bits of an offset in a reference. The number of the partition is above them.</summary>
    private const int OffsetBits = 56;

    /// <summary>Names a message in the archive of a partition.</summary>
    public static ulong Refer(int partition, ulong offset) => ((ulong)partition << OffsetBits) | offset;

    public static (int Partition, ulong Offset) Resolve(ulong reference) =>
        ((int)(reference >> OffsetBits), reference & ((1UL << OffsetBits) - 1));
}
