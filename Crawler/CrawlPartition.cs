using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// The queues for one partition of a crawl: a subset of its registrable domains, stored in one placement group (a shard of the cluster).
/// </summary>
/// <param name="Urls">The frontier, the queue of URLs to fetch.</param>
/// <param name="Archive">The partition's WARC records, if the crawl keeps them.</param>
internal readonly record struct CrawlPartition(QueueId Urls, QueueId Archive = default)
{
    /// <summary>
    /// The number of low bits that hold the offset in a reference to an archived message. The higher bits hold the number of the partition.
    /// </summary>
    private const int OffsetBits = 56;

    /// <summary>Combines a partition and an offset in its archive into a reference to that message.</summary>
    public static ulong Refer(int partition, ulong offset) => ((ulong)partition << OffsetBits) | offset;

    public static (int Partition, ulong Offset) Resolve(ulong reference) =>
        ((int)(reference >> OffsetBits), reference & ((1UL << OffsetBits) - 1));
}
