namespace Wetware.Crawler;

/// <summary>The result of an item processor for one page.</summary>
/// <param name="Item">The item; empty if the page yields no item.</param>
/// <param name="Error">Why the processor failed; empty if it did not.</param>
public readonly record struct ItemExtract(string Item, string Error)
{
    /// <summary>The page yields no item.</summary>
    public static ItemExtract None => new(string.Empty, string.Empty);

    /// <summary>The links that the processor has found; null for none.</summary>
    internal IReadOnlyList<ScoredLink>? Links { get; init; }

    /// <summary>The JSON objects of selectors or of a page handler; null for none.</summary>
    internal IReadOnlyList<string>? Items { get; init; }
}
