using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The change to the queues with which a lease ends.</summary>
/// <param name="Command">The transaction that ends the lease.</param>
internal sealed record CrawlDecision(QueueCommand Command)
{
    /// <summary>Transactions with the links that do not fit the last one. They come first, and repeating them does no harm.</summary>
    public IReadOnlyList<QueueCommand> Before { get; init; } = [];

    /// <summary>The parts of responses for the archive that are stored first. The last transaction refers to them.</summary>
    public IReadOnlyList<List<byte[]>> EarlyParts { get; init; } = [];

    /// <summary>The result that is stored; null if the URL stays in the frontier.</summary>
    public PageItem? Item { get; init; }

    /// <summary>Whether a request has failed, and is repeated later.</summary>
    public bool IsRetry { get; init; }
}
