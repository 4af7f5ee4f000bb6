using System.Buffers;
using System.Text;
using System.Text.Json;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>
/// Converts messages to JSON and back like the C++ implementation: 64-bit numbers, infinities and NaN are strings, data is an array of
/// numbers, null pointers are omitted. The annotations of json.capnp apply, and a field of that schema's type <c>Value</c> holds arbitrary
/// JSON. Capabilities and AnyPointer have no JSON form.
/// </summary>
public static class JsonCodec
{
    /// <summary>
    /// The deepest nesting of values: enough for the pointer nesting of a received message, plus groups, which nest without pointers.
    /// Deeper values are rejected.
    /// </summary>
    internal const int DepthMax = 256;

    /// <summary>Writes a struct. After an error, nothing is written.</summary>
    /// <param name="value">The struct.</param>
    /// <param name="output">Receives UTF-8.</param>
    /// <param name="indented">Whether each value has its own line.</param>
    /// <param name="bytesMax">The maximum size of the JSON in bytes, up to 1,000,000,000.</param>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">A value has no JSON form or is nested too deeply, or the text would exceed the limit.</exception>
    public static void Encode(
        DynamicStructReader value,
        IBufferWriter<byte> output,
        bool indented = false,
        long bytesMax = Limits.TextBytesMax
    ) => output.Write(Print(value, indented, bytesMax).Written.Span);

    /// <summary>Returns a struct as a string.</summary>
    public static string Encode(DynamicStructReader value, bool indented = false, long bytesMax = Limits.TextBytesMax) =>
        Print(value, indented, bytesMax).ToString();

    /// <summary>Reads a struct. Properties that the schema does not know are ignored.</summary>
    /// <param name="utf8">One JSON object.</param>
    /// <param name="target">A new struct, which is filled.</param>
    /// <param name="bytesMax">
    /// The maximum size in bytes of the JSON, and of the message built from it, up to 1,000,000,000.
    /// </param>
    /// <exception cref="SchemaException">The input is not JSON, does not match the schema, or exceeds the limit.</exception>
    public static void Decode(ReadOnlyMemory<byte> utf8, DynamicStructBuilder target, long bytesMax = Limits.TextBytesMax)
    {
        var decoder = new JsonDecoder(CodecBudget.ForReading(utf8.Length, target.Schema, bytesMax));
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
            decoder.Struct(document.RootElement, target, JsonAnnotations.DiscriminatorOf(target.Schema.Annotations, null));
        }
    }

    /// <summary>Reads a struct from a string.</summary>
    public static void Decode(string json, DynamicStructBuilder target, long bytesMax = Limits.TextBytesMax) =>
        Decode(Encoding.UTF8.GetBytes(json), target, bytesMax);

    private static LimitedOutput Print(DynamicStructReader value, bool indented, long bytesMax)
    {
        var output = new LimitedOutput(bytesMax);
        new JsonEncoder(new(output, indented), new(bytesMax)).Root(value);
        return output;
    }
}
