using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// A URL that a worker has leased: it holds the URL exclusively for a limited time. The lease is also the permission to send a request to
/// its host.
/// </summary>
/// <param name="Lease">The lease.</param>
/// <param name="Task">The URL with its depth, its referrer and its redirects so far.</param>
/// <param name="Lane">The id of the rate-limited subqueue for its host.</param>
/// <param name="Partition">The index of the partition (the shard of the crawl's URL queue) from which the URL was leased.</param>
internal sealed record LeasedUrl(LeasedMessage Lease, UrlTask Task, ulong Lane, int Partition = 0)
{
    /// <summary>How long the lease lasts after a renewal.</summary>
    public uint VisibilityMilliseconds { get; init; } = CrawlLimits.VisibilityMilliseconds;

    /// <summary>The task with its redirects up to a page that an earlier lease has claimed but not stored; null for none.</summary>
    public UrlTask? Claimed { get; init; }
}
