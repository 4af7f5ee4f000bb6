using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>The source from which the fields of one page are selected: its HTML tree, or its JSON. Not safe for concurrent use.</summary>
/// <param name="tree">The parsed HTML; null for a JSON response.</param>
/// <param name="stop">Cancels the extraction, for example at its timeout.</param>
internal sealed class PageData(PageTree? tree, CancellationToken stop)
{
    private readonly Dictionary<string, List<JsonNode>?> _parsed = [with(StringComparer.Ordinal)];

    public PageTree? Tree => tree;

    /// <summary>Whether any text was parsed as JSON and turned out to be invalid.</summary>
    public bool HasBrokenJson { get; private set; }

    /// <summary>The values in the JSON scripts of the page. A list in JSON-LD gives each of its entries.</summary>
    public List<JsonNode> Scripts =>
        field ??= [
            .. from script in tree?.Named("script") ?? []
            let type = ContentType.MediaTypeOf(script.GetAttribute("type"))
            where ContentType.IsJson(type)
            from value in Parse(script.TextContent)
            from entry in value is JsonArray list && type == "application/ld+json" ? list.OfType<JsonNode>() : [value]
            select entry,
        ];

    /// <summary>
    /// Parses a text as JSON, and returns its values; empty if it is invalid. The result is cached, because several fields often read the
    /// same script.
    /// </summary>
    public List<JsonNode> Parse(string text)
    {
        if (!_parsed.TryGetValue(text, out var values))
        {
            _parsed[text] = values = JsonText.Embedded(text);
        }

        HasBrokenJson |= values is null;
        return values ?? [];
    }

    /// <exception cref="OperationCanceledException">The extraction has timed out or was cancelled.</exception>
    public void CheckTime() => stop.ThrowIfCancellationRequested();
}
