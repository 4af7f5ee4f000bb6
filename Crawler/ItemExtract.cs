using System.ComponentModel;

namespace Wetware.Crawler;

/// <summary>
/// The data that an item processor (a WebAssembly program, the crawl's selectors or a page handler) has extracted from one page.
/// </summary>
/// <param name="Item">The extracted data as text; empty for none.</param>
/// <param name="Error">Why the processor failed; empty if it did not.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ItemExtract(string Item, string Error)
{
    /// <summary>The page yields no item.</summary>
    public static ItemExtract None => new(string.Empty, string.Empty);

    /// <summary>The links that the processor has found; null for none.</summary>
    internal IReadOnlyList<ScoredLink>? Links { get; init; }

    /// <summary>The items that selectors or a page handler have produced, each as a JSON object; null for none.</summary>
    internal IReadOnlyList<string>? Items { get; init; }
}
