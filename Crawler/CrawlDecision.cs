using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>
/// The changes to the crawl's queues that end the lease of a URL. A lease is a worker's temporary, exclusive hold on the URL.
/// </summary>
/// <param name="Command">The transaction that ends the lease.</param>
internal sealed record CrawlDecision(QueueCommand Command)
{
    /// <summary>
    /// Transactions that are committed before <c>Command</c>, such as those with the links that do not fit in it. They are safe to repeat.
    /// </summary>
    public IReadOnlyList<QueueCommand> Before { get; init; } = [];

    /// <summary>
    /// Responses for the crawl's WARC archive, each divided into parts. They are stored before <c>Command</c>, which then gets a reference
    /// to each of them.
    /// </summary>
    public IReadOnlyList<List<byte[]>> EarlyParts { get; init; } = [];

    /// <summary>The result that is stored; null if the URL stays in the frontier, the queue of URLs to fetch.</summary>
    public PageItem? Item { get; init; }

    /// <summary>Whether a request has failed, and is repeated later.</summary>
    public bool IsRetry { get; init; }
}
