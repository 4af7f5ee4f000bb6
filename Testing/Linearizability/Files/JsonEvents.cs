using System.Text;
using System.Text.Json;

namespace Wetware.Linearizability.Files;

/// <summary>Reads a history of JSON objects: one on each line, or all in one array.</summary>
internal static class JsonEvents
{
    public static IEnumerable<FileEvent> ReadLines(Scanner text)
    {
        while (text.BeginEvent())
        {
            yield return Parse(text.Line, text.RestOfLine());
        }
    }

    public static IEnumerable<FileEvent> ReadArray(Scanner text)
    {
        do
        {
            text.Next();
            text.BeginEvent();
            yield return Parse(text.Line, NextItem(text));
        } while (text.Peek() == ',');

        if (text.Next() != ']' || text.BeginEvent())
        {
            throw text.Bad("text follows the end of the history");
        }
    }

    public static bool TryParse(string text, out object? value)
    {
        try
        {
            using var json = JsonDocument.Parse(text, new() { AllowDuplicateProperties = false });
            value = ValueOf(json.RootElement);
            return true;
        }
        catch (JsonException)
        {
            value = null;
            return false;
        }
    }

    /// <summary>
    /// Reads the text of the next array item, up to the comma or bracket after it. So each item has its own line number, and the whole
    /// array is never in memory.
    /// </summary>
    private static string NextItem(Scanner text)
    {
        var (item, depth, isQuoted) = (new StringBuilder(), 0, false);
        while (isQuoted || depth > 0 || text.Peek() is not (',' or ']'))
        {
            var next = text.Next();
            item.Append(next == Scanner.End ? throw text.Bad("the file ends too early") : (char)next);
            switch (next)
            {
                case '"':
                    isQuoted = !isQuoted;
                    break;
                case '\\' when isQuoted:
                    item.Append((char)text.Next());
                    break;
                case '{' or '[' or '}' or ']' when !isQuoted:
                    depth += next is '{' or '[' ? 1 : -1;
                    break;
            }
        }

        return item.ToString();
    }

    private static FileEvent Parse(int line, string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text, new() { MaxDepth = Limits.NestingMax, AllowDuplicateProperties = false });
            return json.RootElement is { ValueKind: JsonValueKind.Object } fields
                ? FileEvent.Of(line, fields.EnumerateObject().Select(static field => field.Name), name => ValueOf(fields.GetProperty(name)))
                : throw new HistoryFormatException(line, "expected a JSON object");
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // Keep only the start of the JSON parser's message. The rest has details that do not help the file's author.
            string[] ends = [" LineNumber:", " at the end which is not supported"];
            throw new HistoryFormatException(line, $"expected one JSON object: {failure.Message.Split(ends, StringSplitOptions.None)[0]}");
        }
    }

    private static object? ValueOf(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.String => json.GetString(),
            JsonValueKind.Number => json.TryGetInt64(out var whole)
                ? whole
                : ExactNumber.Parse(json.GetRawText()) ?? throw new JsonException("an exponent is too large"),
            JsonValueKind.True or JsonValueKind.False => json.GetBoolean(),
            JsonValueKind.Array => json.EnumerateArray().Select(ValueOf).ToArray(),
            JsonValueKind.Object => json.EnumerateObject().ToDictionary(static field => field.Name, static field => ValueOf(field.Value)),
            _ => null,
        };
}
