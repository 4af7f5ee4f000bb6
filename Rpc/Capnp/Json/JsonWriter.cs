using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>
/// Writes JSON tokens. <c>Utf8JsonWriter</c> is not used, because it reserves several times the size of a string before a limit can reject
/// the string.
/// </summary>
internal sealed class JsonWriter(LimitedOutput output, bool indented)
{
    private int _depth;
    private bool _isFirst = true;
    private bool _isNamed;

    public void Open(ReadOnlySpan<byte> bracket)
    {
        Literal(bracket);
        _depth++;
        _isFirst = true;
    }

    public void Close(ReadOnlySpan<byte> bracket)
    {
        _depth--;
        if (indented && !_isFirst)
        {
            output.WriteLineBreak(_depth);
        }

        output.Write(bracket);
        _isFirst = false;
    }

    public void Name(string name) => Name(Encoding.UTF8.GetBytes(name));

    public void Name(ReadOnlySpan<byte> name)
    {
        Text(name);
        output.Write(indented ? ": "u8 : ":"u8);
        _isNamed = true;
    }

    public void Literal(ReadOnlySpan<byte> literal)
    {
        Separate();
        output.Write(literal);
    }

    public void Bool(bool value) => Literal(value ? "true"u8 : "false"u8);

    public void Number<T>(T number)
        where T : IUtf8SpanFormattable
    {
        Separate();
        output.WriteNumber(number);
    }

    public void QuotedNumber<T>(T number)
        where T : IUtf8SpanFormattable
    {
        Literal("\""u8);
        output.WriteNumber(number);
        output.Write("\""u8);
    }

    public void Text(string text) => Text(Encoding.UTF8.GetBytes(text));

    // Characters beyond U+FFFF are not escaped, because older C++ readers do not join surrogates.
    public void Text(ReadOnlySpan<byte> text)
    {
        Separate();
        JsonText.Write(output, text);
    }

    public void Base64Text(ReadOnlySpan<byte> data)
    {
        Literal("\""u8);
        _ = Base64.EncodeToUtf8(data, output.Take((data.Length + 2L) / 3 * 4), out _, out _);
        output.Write("\""u8);
    }

    public void HexText(ReadOnlySpan<byte> data)
    {
        Literal("\""u8);
        _ = Convert.TryToHexStringLower(data, output.Take(2L * data.Length), out _);
        output.Write("\""u8);
    }

    /// <summary>Writes a value that is JSON already.</summary>
    public void Raw(ReadOnlySpan<byte> json)
    {
        Separate();
        output.WriteRepaired(json);
        try
        {
            var reader = new Utf8JsonReader(json);
            while (reader.Read())
            {
                reader.Skip();
            }
        }
        catch (JsonException error)
        {
            throw new SchemaException("the raw text of a Json.Value is not JSON", error);
        }
    }

    private void Separate()
    {
        if (!_isNamed && _depth > 0)
        {
            output.Write(_isFirst ? ""u8 : ","u8);
            if (indented)
            {
                output.WriteLineBreak(_depth);
            }
        }

        _isFirst = false;
        _isNamed = false;
    }
}
