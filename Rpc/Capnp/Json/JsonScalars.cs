using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>Reads single values of JSON.</summary>
internal static class JsonScalars
{
    // Caches the JSON names of each enum, because a linear search of a large enum for every value would take too long.
    private static readonly ConditionalWeakTable<EnumSchema, Dictionary<string, ushort>> EnumNames = [];

    /// <summary>The bits of a number, a Bool or an enum value.</summary>
    public static ulong Parse(JsonElement json, TypeSchema type) =>
        type.Kind switch
        {
            TypeKind.Bool => json.ValueKind switch
            {
                JsonValueKind.True => 1,
                JsonValueKind.False => 0,
                _ => throw Unfit(json, type),
            },
            TypeKind.Enum => Enumerant(json, type),
            _ => ScalarText.Parse(NumberText(json, type), type.Kind),
        };

    /// <summary>A string, which must be valid Unicode.</summary>
    public static string Text(JsonElement json) => Decode(json, static text => text.GetString()!);

    /// <summary>The name of a property, which must be valid Unicode.</summary>
    public static string Name(JsonProperty property) => Decode(property, static named => named.Name);

    /// <summary>
    /// Reads bytes from an array of numbers or from a string. A string is hexadecimal if the field has the hex annotation, and otherwise
    /// Base64.
    /// </summary>
    public static byte[] Data(JsonElement json, FieldSchema field)
    {
        if (json.ValueKind == JsonValueKind.String)
        {
            try
            {
                return JsonAnnotations.IsHex(field) ? Convert.FromHexString(Text(json)) : Convert.FromBase64String(Text(json));
            }
            catch (FormatException error)
            {
                throw new SchemaException($"'{field.Name}' is neither hexadecimal nor Base64", error);
            }
        }

        if (json.ValueKind != JsonValueKind.Array)
        {
            throw new SchemaException($"'{field.Name}' must be an array of bytes");
        }

        var bytes = new byte[json.GetArrayLength()];
        var i = 0;
        foreach (var element in json.EnumerateArray())
        {
            bytes[i++] =
                element.ValueKind == JsonValueKind.Number && element.TryGetDouble(out var number) && number == (byte)number
                    ? (byte)number
                    : throw new SchemaException($"'{field.Name}' must be an array of bytes");
        }

        return bytes;
    }

    private static string Decode<T>(T json, Func<T, string> read)
    {
        try
        {
            return read(json);
        }
        catch (InvalidOperationException error)
        {
            throw new SchemaException("a JSON string is not valid Unicode", error);
        }
    }

    private static ulong Enumerant(JsonElement json, TypeSchema type)
    {
        if (json.ValueKind == JsonValueKind.Number && json.TryGetUInt16(out var number))
        {
            return number;
        }

        var name = json.ValueKind == JsonValueKind.String ? Text(json) : throw Unfit(json, type);
        return EnumNames.GetValue(type.Enum, NamesOf).TryGetValue(name, out var value)
            ? value
            : throw new SchemaException($"{type.Enum} has no value '{ScalarText.Short(name)}'");
    }

    private static Dictionary<string, ushort> NamesOf(EnumSchema schema)
    {
        var names = new Dictionary<string, ushort>(StringComparer.Ordinal);
        for (var i = 0; i < schema.Enumerants.Count; i++)
        {
            _ = names.TryAdd(JsonAnnotations.NameOf(schema.Enumerants[i]), (ushort)i);
        }

        return names;
    }

    private static string NumberText(JsonElement json, TypeSchema type) =>
        json.ValueKind switch
        {
            JsonValueKind.Number => json.GetRawText(),
            JsonValueKind.String => Text(json),
            _ => throw Unfit(json, type),
        };

    private static SchemaException Unfit(JsonElement json, TypeSchema type) =>
        new(string.Create(CultureInfo.InvariantCulture, $"a JSON {json.ValueKind} is not a {type.Kind}"));
}
