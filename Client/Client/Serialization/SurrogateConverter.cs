using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Wetware.Client.Serialization;

/// <summary>
/// Stores any string of a state. System.Text.Json replaces half of a surrogate pair, which <c>name[..10]</c> can leave, and takes a key that
/// starts with a dollar sign for metadata. Such a string is written as a mark and its UTF-16 in hexadecimal.
/// </summary>
internal sealed class SurrogateConverter : JsonConverter<string>
{
    /// <summary>Unicode reserves this code point for internal use.</summary>
    private const string Mark = "\uFDD0";

    public static bool HasLoneSurrogate(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var at)
        {
            if (Rune.DecodeFromUtf16(text[at..], out _, out var length) != OperationStatus.Done)
            {
                return true;
            }

            text = text[(at + length)..];
        }

        return false;
    }

    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Decode(reader.GetString()!);

    public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Decode(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(NeedsMark(value) ? Encode(value) : value);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.StartsWith('$') || NeedsMark(value) ? Encode(value) : value);

    private static bool NeedsMark(string text) => text.StartsWith(Mark[0]) || HasLoneSurrogate(text);

    private static string Encode(string text) => Mark + Convert.ToHexString(MemoryMarshal.AsBytes(text.AsSpan()));

    private static string Decode(string text) =>
        text.StartsWith(Mark[0]) ? new(MemoryMarshal.Cast<byte, char>(Convert.FromHexString(text.AsSpan(1)))) : text;
}
