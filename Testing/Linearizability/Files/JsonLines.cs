using System.Text.Json;

namespace Wetware.Linearizability.Files;

/// <summary>Reads a history with one JSON object on each line.</summary>
internal static class JsonLines
{
    public static IEnumerable<FileEvent> Read(Scanner text)
    {
        while (text.BeginEvent())
        {
            yield return Parse(text.Line, text.RestOfLine());
        }
    }

    private static FileEvent Parse(int line, string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text, new() { MaxDepth = Limits.NestingMax, AllowDuplicateProperties = false });
            return json.RootElement is { ValueKind: JsonValueKind.Object } fields
                ? FileEvent.Of(line, name => fields.TryGetProperty(name, out var field) ? ValueOf(field) : null)
                : throw new HistoryFormatException(line, "expected a JSON object");
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The rest of the framework's message is for programmers.
            string[] ends = [" LineNumber:", " at the end which is not supported"];
            throw new HistoryFormatException(line, $"expected one JSON object: {failure.Message.Split(ends, StringSplitOptions.None)[0]}");
        }
    }

    private static object? ValueOf(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.String => json.GetString(),
            JsonValueKind.Number => json.TryGetInt64(out var whole) ? whole : FileEvent.Number(json.GetRawText()),
            JsonValueKind.True or JsonValueKind.False => json.GetBoolean(),
            JsonValueKind.Array => json.EnumerateArray().Select(ValueOf).ToArray(),
            JsonValueKind.Object => json.EnumerateObject().ToDictionary(static field => field.Name, static field => ValueOf(field.Value)),
            _ => null,
        };
}
