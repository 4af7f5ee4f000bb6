namespace Wetware.Crawler.Fetch;

/// <summary>What a <see cref="PageHandler"/> has made of a page. It is stored together with the page's result, once.</summary>
public sealed record PageOutput
{
    /// <summary>No items and no further links.</summary>
    public static PageOutput None { get; } = new();

    /// <summary>The items. Each is serialized as a JSON object, with names in camel case.</summary>
    public IReadOnlyList<object> Items { get; init; } = [];

    /// <summary>Further URLs to visit, absolute or relative to the page. The scope of the crawl applies.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];
}
