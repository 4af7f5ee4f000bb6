namespace Wetware.Crawler.Fetch;

/// <summary>The options of a node's worker.</summary>
/// <param name="Parallelism">The number of concurrent visits.</param>
/// <param name="VisibilityMilliseconds">How long the leases of a dead node block its URLs. A worker extends them after each third.</param>
internal sealed record CrawlWorkerOptions(int Parallelism, uint VisibilityMilliseconds = 5000);
