using System.Text;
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
    /// <exception cref="DecodeException">The message is malformed.</exception>
    /// <exception cref="SchemaException">The text would be longer than <see cref="Limits.TextBytesMax"/>.</exception>
    public static string Encode(DynamicStructReader value)
    {
        var output = new StringBuilder();
        new TextPrinter(output).Struct(value, 0);
        return output.ToString();
    }

    /// <summary>Prints a value of any type on one line.</summary>
    /// <inheritdoc cref="Encode(DynamicStructReader)" path="/exception"/>
    public static string Encode(DynamicValue value)
    {
        var output = new StringBuilder();
        new TextPrinter(output).Value(value, 0);
        return output.ToString();
    }

    /// <summary>Reads a struct.</summary>
    /// <param name="text">The text in parentheses.</param>
    /// <param name="target">A new struct, which is filled.</param>
    /// <exception cref="SchemaException">The text is malformed or does not match the schema.</exception>
    public static void Decode(string text, DynamicStructBuilder target)
    {
        ArgumentNullException.ThrowIfNull(text);
        var parser = new TextParser(text);
        parser.Struct(target, 0);
        parser.End();
    }
}
