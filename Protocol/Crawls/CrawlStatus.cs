namespace Wetware.Protocol.Crawls;

/// <summary>The progress of a crawl.</summary>
/// <param name="Id">The number of the crawl.</param>
/// <param name="Seeds">The first few URLs that it started from.</param>
/// <param name="State">The state.</param>
/// <param name="Waiting">URLs that wait to be fetched.</param>
/// <param name="Leased">URLs that are being fetched.</param>
/// <param name="Found">Distinct URLs that were found.</param>
/// <param name="Results">URLs that are done.</param>
/// <param name="Duplicates">Links to URLs that were known already.</param>
/// <param name="Retries">Fetches that failed or were lost with their worker, and were repeated.</param>
public sealed record CrawlStatus(
    ulong Id,
    IReadOnlyList<string> Seeds,
    CrawlState State,
    ulong Waiting,
    ulong Leased,
    ulong Found,
    ulong Results,
    ulong Duplicates,
    ulong Retries
)
{
    /// <summary>Why the crawl has failed, has paused by itself, or waits; otherwise empty.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Results that are pages.</summary>
    public ulong Pages { get; init; }

    /// <summary>Results for URLs that robots.txt, a rule or a limit forbids.</summary>
    public ulong Refused { get; init; }

    /// <summary>Results for URLs whose server failed.</summary>
    public ulong Failed { get; init; }

    /// <summary>The refused URLs that look like crawler traps, such as endless calendars.</summary>
    public ulong Traps { get; init; }

    /// <summary>Bytes of the decompressed bodies.</summary>
    public ulong Bytes { get; init; }

    /// <summary>Links that were not followed because the crawl or their host had reached its limit of pages.</summary>
    public ulong OverBudget { get; init; }

    /// <summary>The number of hosts.</summary>
    public uint HostCount { get; init; }

    /// <summary>The hosts with the most waiting URLs, if they were asked for.</summary>
    public IReadOnlyList<CrawlHost> Hosts { get; init; } = [];

    /// <summary>
    /// The number of placement groups (shards) among which the crawl's URLs are divided. Each group's counts were read at a different
    /// moment.
    /// </summary>
    public uint Partitions { get; init; } = 1;

    /// <summary>Whether the crawl will never fetch again.</summary>
    public bool HasEnded => State is CrawlState.Done or CrawlState.Cancelled or CrawlState.Failed;

    /// <summary>The number of the account that started the crawl.</summary>
    internal uint Account { get; init; }

    /// <summary>The names of the fields that the crawl extracts.</summary>
    public IReadOnlyList<string> Fields { get; init; } = [];

    /// <inheritdoc cref="CrawlRequest.LossRules"/>
    /// <remarks>Null if the crawl makes no items, or 0.9.0 has started it.</remarks>
    internal CrawlRequest? LossRules { get; init; }
}
