namespace Wetware.Cli.Crawling;

/// <summary>What the user demands of the output of a crawl.</summary>
internal sealed record RowRules
{
    /// <summary>The fields that need a value in every row.</summary>
    public IReadOnlyList<string> Required { get; init; } = [];

    public ulong RowsMin { get; init; }

    /// <summary>How many URLs may fail to reach the output before it counts as incomplete (<c>--accept-loss</c>).</summary>
    public Allowance Loss { get; init; }

    /// <summary>
    /// How far the number of rows or values may drop, compared with the earlier file (<c>--accept-drop</c>); null for the default rules.
    /// </summary>
    public Allowance? Drop { get; init; }

    /// <summary>Whether a page that gives less than expected is lost even with <see cref="Drop"/> (<c>--strict</c>).</summary>
    public bool IsStrict { get; init; }

    public bool AcceptsAnyDrop => Drop is { IsPercent: true, Amount: 100 };
}
