using System.Collections;
using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace Wetware.Capnp;

/// <summary>The <c>ToString</c> of readers. Unlike the text codec, it needs no schema at run time, and shortens long output.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReaderText
{
    private readonly StringBuilder _text = new();

    private ReaderText() { }

    private int Room => Math.Max(0, Limits.PrintedCharactersMax - _text.Length);

    /// <summary>Prints a reader, such as <c>(x = 1, tags = ["a"])</c>. If a read fails, the text ends with the reason.</summary>
    public static string Of(object reader)
    {
        var printer = new ReaderText();
        try
        {
            printer.Value(reader, 0);
        }
        catch (Exception failure) when (failure is DecodeException or ObjectDisposedException)
        {
            printer._text.Append(" <").Append(failure.Message).Append('>');
        }

        return printer.Room > 0 ? printer._text.ToString() : printer._text.ToString(0, Limits.PrintedCharactersMax) + "...";
    }

    private void Value(object? value, int depth)
    {
        if (Room == 0 || depth > Limits.NestingMax)
        {
            _text.Append("...");
            return;
        }

        switch (value)
        {
            case IPrintable fields:
                Struct(fields, depth);
                break;
            case TextReader text:
                // A character has at most three bytes.
                Quoted(Encoding.UTF8.GetString(text.Utf8[..Math.Min(text.Length, 3 * Room)]));
                break;
            case DataReader data:
                _text.Append("0x\"").Append(Convert.ToHexStringLower(data.Span[..Math.Min(data.Length, Room)])).Append('"');
                break;
            case IEnumerable list and not string:
                List(list, depth);
                break;
            default:
                _text.Append(Word(value));
                break;
        }
    }

    private void Struct(IPrintable fields, int depth)
    {
        var start = _text.Append('(').Length;
        fields.PrintFields(Field);
        _text.Append(')');

        void Field(string name, object? value)
        {
            _text.Append(_text.Length > start ? ", " : "").Append(name).Append(" = ");
            Value(value, depth + 1);
        }
    }

    private void List(IEnumerable list, int depth)
    {
        var start = _text.Append('[').Length;
        foreach (var element in list)
        {
            _text.Append(_text.Length > start ? ", " : "");
            Value(element, depth + 1);
            if (Room == 0)
            {
                return;
            }
        }

        _text.Append(']');
    }

    private void Quoted(string text)
    {
        _text.Append('"');
        foreach (var letter in text)
        {
            _ = letter switch
            {
                '"' or '\\' => _text.Append('\\').Append(letter),
                '\n' => _text.Append("\\n"),
                < ' ' or '\x7f' => _text.Append(CultureInfo.InvariantCulture, $"\\x{(int)letter:x2}"),
                _ => _text.Append(letter),
            };
        }

        _text.Append('"');
    }

    private static string Word(object? value) =>
        value switch
        {
            null or Void => "void",
            bool flag => flag ? "true" : "false",
            string enumerant => enumerant,
            Enum when value.ToString() is { } name => char.ToLowerInvariant(name[0]) + name[1..],
            float.NaN or double.NaN => "nan",
            float.PositiveInfinity or double.PositiveInfinity => "inf",
            float.NegativeInfinity or double.NegativeInfinity => "-inf",
            IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
            PointerReader { Kind: PointerKind.Capability } => "<external capability>",
            _ => "<opaque pointer>",
        };
}
