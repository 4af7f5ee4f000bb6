using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>
/// Converts messages to JSON and back like the C++ implementation: 64-bit numbers, infinities and NaN are strings, data is an array of
/// numbers, null pointers are omitted. The annotations of json.capnp apply, and its <c>Value</c> is any JSON.
/// Capabilities and AnyPointer have no JSON form.
/// </summary>
public static class JsonCodec
{
    /// <summary>The deepest nesting of values: that of a received message, and some groups. Deeper values are rejected.</summary>
    internal const int DepthMax = 256;

    /// <summary>Writes a struct.</summary>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">The struct contains a value without a JSON form, or is nested too deeply.</exception>
    public static void Encode(DynamicStructReader value, IBufferWriter<byte> output, bool indented = false)
    {
        var options = new JsonWriterOptions
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            Indented = indented,
            MaxDepth = DepthMax * 2,
            SkipValidation = true,
        };
        using var writer = new Utf8JsonWriter(output, options);
        new JsonEncoder(writer).Struct(value, JsonAnnotations.DiscriminatorOf(value.Schema.Annotations, null), 0);
        writer.Flush();
    }

    /// <summary>Returns a struct as a string.</summary>
    public static string Encode(DynamicStructReader value, bool indented = false)
    {
        var output = new ArrayBufferWriter<byte>();
        Encode(value, output, indented);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    /// <summary>Reads a struct. Properties that the schema does not know are ignored.</summary>
    /// <param name="utf8">One JSON object.</param>
    /// <param name="target">A new struct, which is filled.</param>
    /// <exception cref="SchemaException">The input is not JSON or does not match the schema.</exception>
    public static void Decode(ReadOnlyMemory<byte> utf8, DynamicStructBuilder target)
    {
        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(utf8, new JsonDocumentOptions { MaxDepth = DepthMax });
        }
        catch (JsonException error)
        {
            throw new SchemaException(error.Message, error);
        }

        using (document)
        {
            JsonDecoder.Struct(document.RootElement, target, JsonAnnotations.DiscriminatorOf(target.Schema.Annotations, null));
        }
    }

    /// <summary>Reads a struct from a string.</summary>
    public static void Decode(string json, DynamicStructBuilder target) => Decode(Encoding.UTF8.GetBytes(json), target);
}
