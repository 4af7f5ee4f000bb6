using System.Text;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>Reads the tokens of values in the schema language. This is a mutable struct: a copy saves the position.</summary>
internal struct TextLexer(string text)
{
    /// <summary>The index of the next character in the text.</summary>
    public int Position { get; private set; }

    public void Expect(char wanted)
    {
        if (!TryTake(wanted))
        {
            throw Bad($"'{wanted}' was expected");
        }
    }

    public void ExpectEnd()
    {
        Skip();
        if (Position < text.Length)
        {
            throw Bad("nothing more was expected");
        }
    }

    public bool TryTake(char wanted)
    {
        Skip();
        if (Position >= text.Length || text[Position] != wanted)
        {
            return false;
        }

        Position++;
        return true;
    }

    public string Identifier()
    {
        var word = Word();
        return char.IsAsciiLetter(word[0]) ? word : throw Bad("a name was expected");
    }

    /// <summary>Reads a name or a number.</summary>
    public string Word()
    {
        var sign = TryTake('-') ? "-" : "";
        Skip();
        var start = Position;
        while (Position < text.Length && (char.IsAsciiLetterOrDigit(text[Position]) || text[Position] is '_' or '.' or '-' or '+'))
        {
            Position++;
        }

        return Position > start ? sign + text[start..Position] : throw Bad("a value was expected");
    }

    /// <summary>The next character that is not in white space or a comment; zero at the end.</summary>
    public char Peek()
    {
        Skip();
        return Position < text.Length ? text[Position] : '\0';
    }

    /// <summary>
    /// Reads a string literal as UTF-8. Adjacent literals are joined. A literal that starts with a backtick extends to the end of the line,
    /// and includes the line break.
    /// </summary>
    public byte[] Quoted()
    {
        var bytes = new List<byte>();
        do
        {
            if (TryTake('`'))
            {
                bytes.AddRange(Encoding.UTF8.GetBytes($"{RestOfLine().TrimEnd('\r')}\n"));
            }
            else
            {
                Expect('"');
                RestOfString(bytes);
            }
        } while (Peek() is '"' or '`');

        return [.. bytes];
    }

    /// <summary>Reads a Data literal: a string, or 0x"..." with hexadecimal digits.</summary>
    public byte[] Bytes()
    {
        Skip();
        if (!text.AsSpan(Position).StartsWith("0x\"", StringComparison.Ordinal))
        {
            return Quoted();
        }

        var start = Position += 3;
        Position = text.IndexOf('"', start) is >= 0 and var end ? end + 1 : throw Bad("a string is not closed");
        try
        {
            return Convert.FromHexString(string.Concat(text[start..end].Where(static digit => !char.IsWhiteSpace(digit))));
        }
        catch (FormatException error)
        {
            throw new SchemaException("the data is not hexadecimal", error);
        }
    }

    /// <summary>
    /// Skips from just after a list's opening bracket to just after its closing bracket, and returns the number of elements.
    /// </summary>
    public int SkipElements()
    {
        if (TryTake(']'))
        {
            return 0;
        }

        var count = 1;
        for (var depth = 0; ; Position++)
        {
            Skip();
            if (Position >= text.Length)
            {
                throw Bad("a list is not closed");
            }

            switch (text[Position])
            {
                case '[' or '(':
                    depth++;
                    break;
                case ']' when depth == 0:
                    Position++;
                    return count;
                case ']' or ')':
                    depth--;
                    break;
                case ',' when depth == 0:
                    // A comma may follow the last element.
                    Position++;
                    count += Peek() == ']' ? 0 : 1;
                    Position--;
                    break;
                case '`':
                    _ = RestOfLine();
                    break;
                case '"':
                    SkipQuoted();
                    break;
                default:
                    break;
            }
        }
    }

    private ReadOnlySpan<char> RestOfLine()
    {
        var start = Position;
        Position = text.IndexOf('\n', start) is >= 0 and var end ? end : text.Length;
        return text.AsSpan(start..Position);
    }

    private void RestOfString(List<byte> bytes)
    {
        while (text.AsSpan(Position).IndexOfAny('"', '\\', '\n') is >= 0 and var length && text[Position + length] != '\n')
        {
            bytes.AddRange(Encoding.UTF8.GetBytes(text, Position, length));
            Position += length;
            if (text[Position++] == '"')
            {
                return;
            }

            bytes.Add(Escape());
        }

        throw Bad("a string is not closed");
    }

    // Leaves the position on the closing quote.
    private void SkipQuoted()
    {
        for (Position++; Position < text.Length && text[Position] != '"'; Position++)
        {
            if (text[Position] == '\\')
            {
                Position++;
            }
        }
    }

    private byte Escape()
    {
        var c = Position < text.Length ? text[Position++] : throw Bad("a string is not closed");
        switch (c)
        {
            case 'n':
                return (byte)'\n';
            case 'r':
                return (byte)'\r';
            case 't':
                return (byte)'\t';
            case 'a':
                return 7;
            case 'b':
                return 8;
            case 'v':
                return 11;
            case 'f':
                return 12;
            case 'x':
                return Digits(2, 16);
            case >= '0' and <= '7':
                Position--;
                return Digits(3, 8);
            default:
                return c is '\\' or '"' or '\'' or '?' ? (byte)c : throw Bad("an escape is unknown");
        }
    }

    private byte Digits(int most, int radix)
    {
        var value = 0;
        var start = Position;
        while (
            Position < text.Length
            && Position - start < most
            && char.IsAsciiHexDigit(text[Position])
            && Convert.ToInt32(text[Position].ToString(), 16) < radix
        )
        {
            value = (value * radix) + Convert.ToInt32(text[Position++].ToString(), 16);
        }

        return Position > start && value < 256 ? (byte)value : throw Bad("an escape is malformed");
    }

    private void Skip()
    {
        while (Position < text.Length && (char.IsWhiteSpace(text[Position]) || text[Position] == '#'))
        {
            if (text[Position++] == '#')
            {
                _ = RestOfLine();
            }
        }
    }

    private readonly SchemaException Bad(string what) => new($"at {Position}: {what}");
}
