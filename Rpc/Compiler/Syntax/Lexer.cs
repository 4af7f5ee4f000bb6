using System.Globalization;
using System.Text;

namespace Wetware.Compiler.Syntax;

/// <summary>Splits a schema into tokens.</summary>
internal sealed class Lexer(SourceText source)
{
    private const string ByteOrderMark = "\u00ef\u00bb\u00bf";

    private readonly string _text = source.Text;
    private int _at;

    private char Current => _at < _text.Length ? _text[_at] : '\0';

    /// <summary>All tokens, including comments. There is no token for the end of the file.</summary>
    public IEnumerable<Token> Tokens()
    {
        while (true)
        {
            do
            {
                TakeWhile(IsSpace);
            } while (Take(ByteOrderMark));

            if (_at == _text.Length)
            {
                yield break;
            }

            var start = _at;
            var (kind, value) = Next();
            yield return new Token(kind, value, start, _at);
        }
    }

    /// <summary>
    /// Reads the doc comment that starts just after an offset, on the same line or the next. Returns its text (null if there is none) and
    /// the offset of its end.
    /// </summary>
    public (string? Doc, int End) DocAfter(int offset)
    {
        _at = offset;
        TakeWhile(IsBlank);
        Take("\r");
        Take("\n");
        var doc = new StringBuilder();
        for (TakeWhile(IsBlank); Take("#"); TakeWhile(IsBlank))
        {
            Take(" ");
            doc.Append(TakeWhile(c => c != '\n')).Append('\n');
            Take("\n");
            offset = _at;
        }

        return (doc.Length == 0 ? null : SourceText.Decode(doc.ToString()), offset);
    }

    private static bool IsBlank(char c) => c is ' ' or '\t' or '\f' or '\v';

    private static bool IsSpace(char c) => IsBlank(c) || c is '\r' or '\n';

    private static bool IsWord(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    private static bool IsOperator(char c) => "!$%&*+-./:<=>?@^|~".Contains(c, StringComparison.Ordinal);

    private (TokenKind Kind, string Value) Next() =>
        Current switch
        {
            '#' => (TokenKind.Comment, TakeWhile(c => c != '\n')),
            '"' => (TokenKind.Text, Quoted()),
            '`' => (TokenKind.Text, TakeWhile(c => c is not ('\r' or '\n'))[1..] + "\n"),
            '0' when Take("0x\"") => (TokenKind.Data, Bytes()),
            >= '0' and <= '9' => Number(),
            '(' or ')' or '[' or ']' or '{' or '}' or ',' or ';' => (TokenKind.Mark, _text[_at++].ToString()),
            '/' => throw source.Error(_at, "unexpected '/'; comments start with #"),
            var c when IsWord(c) => (TokenKind.Name, TakeWhile(IsWord)),
            var c when IsOperator(c) => (TokenKind.Operator, TakeWhile(IsOperator)),
            > ' ' and <= '~' => throw source.Error(_at, $"unexpected character {Current}"),
            _ => throw source.Error(_at, $"unexpected byte 0x{(int)Current:x2}; a schema is UTF-8 text, and its names are ASCII"),
        };

    private (TokenKind Kind, string Value) Number()
    {
        var start = _at;
        var isHex = Take("0x");
        var digits = TakeWhile(c => IsWord(c) || c == '.' || (!isHex && c is '+' or '-' && _text[_at - 1] is 'e' or 'E'));
        var radix =
            isHex ? 16
            : digits[0] == '0' ? 8
            : 10;
        if (digits.Length > 0 && digits.All(c => Digit(c) < radix))
        {
            // On overflow, the reference compiler (capnp) wraps around, so do the same. A field's value is stored XORed with its default,
            // so both compilers must read the same number.
            var value = digits.Aggregate(0UL, (sum, c) => unchecked((sum * (ulong)radix) + (ulong)Digit(c)));
            if (digits.Aggregate(Int128.Zero, (sum, c) => sum > ulong.MaxValue ? sum : (sum * radix) + Digit(c)) != value)
            {
                source.Warn(start, $"the integer does not fit in 64 bits, and counts as {value}");
            }

            return (TokenKind.Integer, value.ToString(CultureInfo.InvariantCulture));
        }

        return !isHex && !digits.All(char.IsAsciiDigit) && double.TryParse(digits, CultureInfo.InvariantCulture, out _)
            ? (TokenKind.Float, digits)
            : throw source.Error(start, $"'{_text[start.._at]}' is not a number");
    }

    private static int Digit(char c) =>
        char.IsAsciiDigit(c) ? c - '0'
        : char.IsAsciiHexDigit(c) ? (c | 0x20) - 'a' + 10
        : int.MaxValue;

    private string Quoted()
    {
        var start = _at++;
        var value = new StringBuilder();
        while (!Take("\""))
        {
            if (_at == _text.Length || Current == '\n')
            {
                throw source.Error(start, "the text has no closing quote on its line");
            }

            value.Append(Take("\\") ? Escape() : _text[_at++]);
        }

        return value.ToString();
    }

    private char Escape()
    {
        if (Take("x"))
        {
            return HexByte();
        }

        if ("abfnrtv'\"\\?".IndexOf(Current, StringComparison.Ordinal) is >= 0 and var index)
        {
            _at++;
            return "\a\b\f\n\r\t\v'\"\\?"[index];
        }

        var end = _at + 3;
        var octal = TakeWhile(c => _at < end && Digit(c) < 8);
        return octal.Length > 0
            ? (char)(Convert.ToInt32(octal, 8) & 0xff)
            : throw source.Error(_at - 1, @"unknown escape; write \\ for a backslash, or \xNN for a byte");
    }

    private string Bytes()
    {
        var value = new StringBuilder();
        for (TakeWhile(IsSpace); !Take("\""); TakeWhile(IsSpace))
        {
            value.Append(HexByte());
        }

        return value.ToString();
    }

    private char HexByte()
    {
        var end = _at + 2;
        var digits = TakeWhile(c => _at < end && Digit(c) < 16);
        return digits.Length == 2 ? (char)Convert.ToByte(digits, 16) : throw source.Error(_at, "a byte needs two hexadecimal digits");
    }

    private bool Take(string word)
    {
        var found = _text.AsSpan(_at).StartsWith(word, StringComparison.Ordinal);
        _at += found ? word.Length : 0;
        return found;
    }

    private string TakeWhile(Func<char, bool> wanted)
    {
        var start = _at;
        while (_at < _text.Length && wanted(_text[_at]))
        {
            _at++;
        }

        return _text[start.._at];
    }
}
