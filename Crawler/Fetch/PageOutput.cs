using System.ComponentModel;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// What a <see cref="PageHandler"/> has made of a page. It is stored together with the page's result, and only once, even if the handler
/// runs again for the page.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PageOutput
{
    /// <summary>No items and no further links.</summary>
    public static PageOutput None { get; } = new();

    /// <summary>The items. Each is serialized as a JSON object, with names in camel case.</summary>
    public IReadOnlyList<object> Items { get; init; } = [];

    /// <summary>
    /// Further URLs to visit, absolute or relative to the page. They are visited only if they are within the scope of the crawl.
    /// </summary>
    public IReadOnlyList<string> Links { get; init; } = [];
}
