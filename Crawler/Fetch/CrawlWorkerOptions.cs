namespace Wetware.Crawler.Fetch;

/// <summary>The options of a <c>CrawlWorker</c>, which fetches the URLs of one partition of a crawl on one node.</summary>
/// <param name="Parallelism">
/// The number of concurrent visits, each of which fetches and processes one URL. While a visit waits for a server, an additional one may
/// start in its place.
/// </param>
/// <param name="VisibilityMilliseconds">
/// The duration of a lease, a worker's exclusive hold on a URL. The URLs of a dead node stay blocked for up to this long. A worker extends
/// its leases after each third of this time.
/// </param>
/// <param name="SocketsMax">The maximum number of sockets that the requests of all crawls of this node should use.</param>
internal sealed record CrawlWorkerOptions(
    int Parallelism,
    uint VisibilityMilliseconds = CrawlLimits.VisibilityMilliseconds,
    int SocketsMax = int.MaxValue
)
{
    /// <summary>The limits on memory, temporary files and visits that all workers of the node share.</summary>
    public CrawlBudget Budget { get; init; } = new();

    /// <summary>The account (the identity of a client) that has started the crawl.</summary>
    public uint Account { get; init; }
}
