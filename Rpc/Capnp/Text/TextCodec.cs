using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>
/// Converts messages to the notation of the schema language and back, such as <c>(id = 1, name = "Alice", phones = [(type = home)])</c>:
/// what the
/// <c>capnp</c> tool prints and reads as <c>text</c>. Capabilities and AnyPointer are printed as placeholders and cannot be read.
/// </summary>
public static class TextCodec
{
    /// <summary>The deepest nesting of values. Deeper values are rejected.</summary>
    internal const int DepthMax = 256;

    /// <summary>Prints a struct on one line.</summary>
    /// <param name="value">What to print.</param>
    /// <param name="bytesMax">The maximum size of the text in UTF-8 bytes, up to 1,000,000,000.</param>
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">The text would exceed the limit.</exception>
    public static string Encode(DynamicStructReader value, long bytesMax = Limits.TextBytesMax)
    {
        var output = new LimitedOutput(bytesMax);
        new TextPrinter(output, new(bytesMax)).Struct(value, 0);
        return output.ToString();
    }

    /// <summary>Prints a value of any type on one line.</summary>
    /// <inheritdoc cref="Encode(DynamicStructReader, long)"/>
    public static string Encode(DynamicValue value, long bytesMax = Limits.TextBytesMax)
    {
        var output = new LimitedOutput(bytesMax);
        new TextPrinter(output, new(bytesMax)).Value(value, 0);
        return output.ToString();
    }

    /// <summary>Reads a struct.</summary>
    /// <param name="text">The text in parentheses.</param>
    /// <param name="target">A new struct, which is filled.</param>
    /// <param name="bytesMax">
    /// The maximum length of the text in characters, and the maximum size in bytes of the message built from it, up to
    /// 1,000,000,000.
    /// </param>
    /// <exception cref="SchemaException">The text is malformed, does not match the schema, or exceeds the limit.</exception>
    public static void Decode(string text, DynamicStructBuilder target, long bytesMax = Limits.TextBytesMax)
    {
        ArgumentNullException.ThrowIfNull(text);
        var parser = new TextParser(text, CodecBudget.ForReading(text.Length, target.Schema, bytesMax));
        parser.Struct(target, 0);
        parser.End();
    }
}
