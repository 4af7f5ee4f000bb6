using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>Reads what a page says about itself: JSON-LD, OpenGraph and meta tags.</summary>
internal static class PageMetadata
{
    private static readonly JsonDocumentOptions s_options = new() { MaxDepth = 48 };

    /// <summary>The values of the page's JSON-LD scripts. A script with an array contributes each of its entries.</summary>
    /// <param name="tree">The page.</param>
    /// <param name="broken">The number of scripts that are not valid JSON.</param>
    public static JsonArray JsonLd(PageTree tree, out int broken)
    {
        var (values, characters) = (new JsonArray(), 0);
        broken = 0;
        foreach (
            var script in tree.Named("script")
                .Where(static one => ContentType.MediaTypeOf(one.GetAttribute("type")) == "application/ld+json")
        )
        {
            var text = script.TextContent;
            characters += text.Length;
            ItemList.RequireRoom(characters);
            try
            {
                using var json = JsonDocument.Parse(SloppyJson.AsList(text), s_options);
                JsonElement[] entries =
                [
                    .. json
                        .RootElement.EnumerateArray()
                        .SelectMany(static one => one.ValueKind == JsonValueKind.Array ? one.EnumerateArray().ToArray() : [one]),
                ];
                // Serializing and parsing again detects escapes of lone surrogates, and yields plain JSON.
                Array.ForEach(Array.ConvertAll(entries, static one => JsonNode.Parse(JsonSerializer.Serialize(one))), values.Add);
            }
            catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
            {
                broken++;
            }
        }

        return values;
    }

    /// <summary>
    /// The OpenGraph properties if <c>isOpenGraph</c> is set, and otherwise all other named meta tags. The values of a repeated name become
    /// an array.
    /// </summary>
    public static JsonObject Tags(PageTree tree, bool isOpenGraph) =>
        new(
            from meta in tree.Named("meta")
            let name = (meta.GetAttribute("property") ?? meta.GetAttribute("name"))?.Trim().ToLowerInvariant()
            let content = meta.GetAttribute("content")
            where name is { Length: > 0 } && content is not null && IsOpenGraph(name) == isOpenGraph
            group content by name into all
            select KeyValuePair.Create<string, JsonNode?>(
                all.Key,
                all.Count() == 1 ? all.First() : new JsonArray([.. all.Select(static one => (JsonNode)one)])
            )
        );

    private static bool IsOpenGraph(string name) =>
        name.Split(':', 2) is ["og" or "article" or "book" or "profile" or "music" or "video" or "product", _];
}
