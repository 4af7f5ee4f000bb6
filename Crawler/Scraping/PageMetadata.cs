using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>Reads what a page says about itself: JSON-LD, OpenGraph and meta tags.</summary>
internal static class PageMetadata
{
    private static readonly JsonDocumentOptions s_tolerant = new()
    {
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        MaxDepth = 48,
    };

    /// <summary>The values of the scripts. A script with a list gives each of its entries.</summary>
    /// <param name="tree">The page.</param>
    /// <param name="broken">The number of scripts that are no JSON.</param>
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
            _ = (characters += text.Length) <= ScrapeLimits.ItemBytesMax ? 0 : throw ItemList.TooLarge();
            try
            {
                using var json = JsonDocument.Parse(Mend(text), s_tolerant);
                var root = json.RootElement;
                JsonElement[] entries = root.ValueKind == JsonValueKind.Array ? [.. root.EnumerateArray()] : [root];
                // Writing it finds escapes of half a character, and leaves plain JSON.
                Array.ForEach(Array.ConvertAll(entries, static one => JsonNode.Parse(JsonSerializer.Serialize(one))), values.Add);
            }
            catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
            {
                broken++;
            }
        }

        return values;
    }

    /// <summary>The OpenGraph properties, or else the other named meta tags. A name that is repeated has a list.</summary>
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

    /// <summary>Templates wrap scripts in comments or CDATA, and put line ends into strings.</summary>
    private static string Mend(string text)
    {
        var json = text.AsSpan().Trim();
        json =
            json[..Math.Min(json.Length, 16)].IndexOf("<![CDATA[") is >= 0 and var at && json.LastIndexOf("]]>") is var close && close > at
                ? json[(at + "<![CDATA[".Length)..close]
                : json;
        var (start, end) = (json.IndexOfAny('{', '['), json.LastIndexOfAny('}', ']'));
        return start >= 0 && start < end ? json[start..(end + 1)].ToString().Replace('\n', ' ').Replace('\t', ' ') : text;
    }
}
