using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Protocol;

namespace Wetware.Client.Serialization;

/// <summary>Hashes a value by its JSON. Snapshots store the result, so it must never change.</summary>
/// <remarks>
/// The order of items is ignored, because the order of a set or a dictionary can differ between a replica that loaded a snapshot and one
/// that did not. Properties with default values are ignored too, so that adding a property does not change the hash of an older state.
/// </remarks>
internal static class JsonDigest
{
    public static ulong Of<T>(T value, JsonTypeInfo type)
    {
        var json = PooledBuffer.Rent();
        JsonWriterSlot.Serialize(value, type, json);
        var reader = new Utf8JsonReader(json.Written.Span, new JsonReaderOptions { MaxDepth = type.Options.MaxDepth });
        reader.Read();
        var hash = Read(ref reader);
        json.Return();
        return hash;
    }

    /// <summary>Hashes a command. The order of its items counts, but not that of its members, and not the names of its enums.</summary>
    public static ulong OfCommand(ReadOnlySpan<byte> json)
    {
        var reader = Layout.Open(json);
        return OfValue(ref reader);
    }

    public static ulong Hash(string text) => Hash(MemoryMarshal.AsBytes(text.AsSpan()));

    /// <summary>Hashes the value at a reader like <see cref="OfCommand"/>, and moves to its last token.</summary>
    public static ulong OfValue(ref Utf8JsonReader reader)
    {
        var kind = reader.TokenType;
        if (kind is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            return Mix(Hash(reader.ValueSpan) + (ulong)kind);
        }

        var sum = (ulong)kind;
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            if (kind == JsonTokenType.StartArray)
            {
                sum = Mix(sum + OfValue(ref reader));
                continue;
            }

            var isData = !reader.ValueSpan.SequenceEqual("ww:enums"u8);
            var name = Hash(reader.ValueSpan);
            reader.Read();
            var value = OfValue(ref reader);
            sum += isData ? Mix(name + value) : 0;
        }

        return sum;
    }

    /// <returns>Zero for a default value.</returns>
    private static ulong Read(ref Utf8JsonReader reader)
    {
        var sum = 0UL;
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    var name = Hash(Text(ref reader));
                    reader.Read();
                    sum += Read(ref reader) is not 0 and var value ? Mix(name + Mix(value)) : 0;
                }

                return sum;
            case JsonTokenType.StartArray:
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    sum += Mix(Read(ref reader) + 1);
                }

                return sum;
            case JsonTokenType.Null or JsonTokenType.False:
                return 0;
            default:
                var text = Text(ref reader);
                return IsZero(text) ? 0 : Hash(text);
        }
    }

    /// <summary>Whether it is the default of a number, a string, a date, a time or a <see cref="Guid"/>.</summary>
    private static bool IsZero(ReadOnlySpan<byte> text) => text[(text.StartsWith("0001-01-01"u8) ? 10 : 0)..].Trim("0-:+T"u8).IsEmpty;

    /// <summary>Returns the unescaped text, because releases of .NET can differ in which characters they escape.</summary>
    private static ReadOnlySpan<byte> Text(scoped ref Utf8JsonReader reader)
    {
        if (!reader.ValueIsEscaped)
        {
            return reader.ValueSpan;
        }

        var text = new byte[reader.ValueSpan.Length];
        return text.AsSpan(0, reader.CopyString(text));
    }

    /// <summary>FNV-1a.</summary>
    public static ulong Hash(ReadOnlySpan<byte> bytes)
    {
        var hash = 0xcbf29ce484222325;
        foreach (var next in bytes)
        {
            hash = (hash ^ next) * 0x100000001b3;
        }

        return hash;
    }

    /// <summary>The finalizer of SplitMix64.</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
        value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
        return value ^ (value >> 31);
    }
}
