namespace Wetware.Protocol.Crawls;

/// <summary>What a crawl extracts from each page into <see cref="PageItem.Items"/>. See docs/guides/crawler.md.</summary>
public sealed record ExtractSettings
{
    /// <summary>Nothing is extracted.</summary>
    public static ExtractSettings None { get; } = new();

    /// <summary>The fields of each item.</summary>
    public IReadOnlyList<ExtractField> Fields { get; init; } = [];

    /// <summary>
    /// A CSS selector or a JSONPath that selects parts of the page, such as the rows of a table. Each part gives one item, whose fields are
    /// selected within that part. Empty for one item per page.
    /// </summary>
    public string Each { get; init; } = "";

    /// <summary>
    /// If there are any, only pages whose final URL matches one of these patterns give items. The links of the others are still followed.
    /// </summary>
    public IReadOnlyList<string> Pages { get; init; } = [];

    /// <summary>Parts of the page that each item gets as further fields.</summary>
    public PageParts Parts { get; init; }

    /// <summary>
    /// Whether the extraction of the main content favours precision or recall.
    /// </summary>
    public ContentFavor Favor { get; init; }

    /// <summary>The name of a page handler that the nodes have in their options. It takes the place of the other settings.</summary>
    public string Handler { get; init; } = "";

    /// <summary>
    /// Whether the crawl's program gets the body of a text response converted to UTF-8, instead of in its original encoding.
    /// </summary>
    public bool Utf8Body { get; init; }

    /// <summary>The names of the fields and of the parts, in the order in which an item has them.</summary>
    public IReadOnlyList<string> Names =>
        [
            .. Fields.Select(static one => one.Name),
            .. Enum.GetValues<PageParts>().Where(part => (Parts & part) != 0).Select(static part => part.ToString().ToLowerInvariant()),
        ];
}
