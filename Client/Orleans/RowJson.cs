using System.Text.Json;
using Wetware.Client;

namespace Wetware.Orleans;

/// <summary>
/// Serializes the rows of the membership and reminder tables. They are JSON, so that they are readable in <c>ww kv ls</c>.
/// </summary>
internal static class RowJson
{
    public static byte[] Write<T>(T row) => JsonSerializer.SerializeToUtf8Bytes(row);

    public static T Read<T>(KeyEntry entry)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(entry.Value.Span) ?? throw new JsonException("the value is null");
        }
        catch (JsonException failure)
        {
            throw new OrleansException($"Wetware key '{entry.Key}' is not a row of Orleans; remove it, or choose another prefix", failure);
        }
    }
}
