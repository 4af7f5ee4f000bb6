namespace Wetware.Protocol.Crawls;

/// <summary>The progress of a crawl at one host.</summary>
/// <param name="Name">The host and its port; empty if only redirects have led to it.</param>
/// <param name="Waiting">URLs that wait to be fetched.</param>
/// <param name="Leased">URLs that are being fetched.</param>
/// <param name="Pages">Results that are pages.</param>
/// <param name="Refused">Results for URLs that robots.txt, a rule or a limit forbids.</param>
/// <param name="Failed">Results for URLs whose server failed.</param>
/// <param name="Retries">Fetches that failed, and were repeated.</param>
/// <param name="Delay">The pause between a response and the next request.</param>
/// <param name="Rest">The time until the next request is allowed.</param>
public sealed record CrawlHost(
    string Name,
    ulong Waiting,
    ulong Leased,
    ulong Pages,
    ulong Refused,
    ulong Failed,
    ulong Retries,
    TimeSpan Delay,
    TimeSpan Rest
);
