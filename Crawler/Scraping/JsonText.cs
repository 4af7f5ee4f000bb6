using System.Text.Json;
using System.Text.Json.Nodes;

namespace Wetware.Crawler.Scraping;

/// <summary>Parses a site's JSON into trees. If an object repeats a member name, the last value is used, as in JavaScript.</summary>
internal static class JsonText
{
    /// <summary>
    /// Limits the depth, because a value gets nested inside an extracted item, and clients parse items with System.Text.Json's default
    /// limit of 64 levels.
    /// </summary>
    private static readonly JsonDocumentOptions s_options = new() { MaxDepth = ScrapeLimits.JsonDepthMax };

    /// <summary>Returns false if the text is not JSON.</summary>
    /// <exception cref="InvalidDataException">It has too many values.</exception>
    public static bool TryParse(ReadOnlyMemory<char> text, out JsonNode? value)
    {
        try
        {
            using var json = JsonDocument.Parse(text.TrimStart('\uFEFF'), s_options);
            var count = 0;
            value = Copy(json.RootElement, ref count);
            return true;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            value = null;
            return false;
        }
    }

    /// <summary>
    /// The JSON values in the text of a script or an attribute. Invalid JSON is repaired with <see cref="SloppyJson"/>. Returns null if the
    /// text is not JSON even then.
    /// </summary>
    /// <exception cref="InvalidDataException">It has too many values.</exception>
    public static List<JsonNode>? Embedded(string text)
    {
        if (TryParse(text.AsMemory(), out var value))
        {
            return value is null ? [] : [value];
        }

        try
        {
            if (!TryParse(SloppyJson.AsList(text).AsMemory(), out var list))
            {
                return null;
            }

            // Detach the values from the array, because the root of a JSONPath must have no parent.
            List<JsonNode> values = [.. list!.AsArray().OfType<JsonNode>()];
            list.AsArray().Clear();
            return values;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonNode? Copy(JsonElement element, ref int count)
    {
        PageParser.Require(++count, ScrapeLimits.JsonValuesMax, "values in its JSON");
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                var members = new JsonObject();
                foreach (var member in element.EnumerateObject())
                {
                    members[member.Name] = Copy(member.Value, ref count);
                }

                return members;
            case JsonValueKind.Array:
                var entries = new JsonArray();
                foreach (var entry in element.EnumerateArray())
                {
                    entries.Add(Copy(entry, ref count));
                }

                return entries;
            case JsonValueKind.String:
                return JsonValue.Create(element.GetString());
            default:
                // Keep the original element, so that a number keeps its exact digits.
                return JsonValue.Create(element.Clone());
        }
    }
}
