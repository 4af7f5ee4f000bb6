namespace Wetware.Cli.Crawling;

/// <summary>What the user demands of the output of a crawl.</summary>
internal sealed record RowRules
{
    /// <summary>The fields that need a value in every row.</summary>
    public IReadOnlyList<string> Required { get; init; } = [];

    public ulong RowsMin { get; init; }

    /// <summary>The URLs that may be lost.</summary>
    public Allowance Loss { get; init; }

    /// <summary>The fall against the earlier file that is accepted; null for the default rules.</summary>
    public Allowance? Drop { get; init; }
}
