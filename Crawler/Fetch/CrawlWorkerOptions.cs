namespace Wetware.Crawler.Fetch;

/// <summary>The options of a node's worker.</summary>
/// <param name="Parallelism">
/// The number of concurrent visits. While a visit waits for a server, an additional one may start in its place.
/// </param>
/// <param name="VisibilityMilliseconds">
/// How long the leases of a dead node block its URLs. A worker extends its leases after each third of this time.
/// </param>
/// <param name="SocketsMax">The number of descriptors that the requests of all crawls of this node should use.</param>
internal sealed record CrawlWorkerOptions(int Parallelism, uint VisibilityMilliseconds = 5000, int SocketsMax = int.MaxValue)
{
    /// <summary>The limits on memory, temporary files and visits that all workers of the node share.</summary>
    public CrawlBudget Budget { get; init; } = new();

    /// <summary>The account (the identity of a client) that has started the crawl.</summary>
    public uint Account { get; init; }
}
