using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Repairs the invalid JSON that page templates produce: wrappers, comments, stray and missing commas, JavaScript's quotes and escapes, and
/// raw control characters. Valid JSON keeps its values. What cannot be repaired stays invalid, so that the parser refuses it.
/// </summary>
internal ref struct SloppyJson
{
    private readonly StringBuilder _json = new("[");
    private ReadOnlySpan<char> _rest;
    private int _depth;

    private SloppyJson(string text) => _rest = text;

    /// <summary>A JSON array of the objects and arrays in a script.</summary>
    /// <exception cref="JsonException">The script has text, but no object or array.</exception>
    public static string AsList(string script)
    {
        // A script without any quote is assumed to be HTML-escaped as a whole.
        var self = new SloppyJson(script.Contains('"', StringComparison.Ordinal) ? script : WebUtility.HtmlDecode(script));
        while (!self._rest.IsEmpty)
        {
            self.ReadToken();
        }

        return self._json.Length > 1 || string.IsNullOrWhiteSpace(script)
            ? self._json.Append(']').ToString()
            : throw new JsonException("no value");
    }

    private static bool IsWord(char one) => char.IsLetterOrDigit(one) || one is '@' or '_' or '$' or '.' or '+' or '-';

    private void ReadToken()
    {
        switch (_rest)
        {
            case ['/', '*', ..]:
                SkipPast("*/");
                break;
            case ['/', '/', .. var comment] when _depth > 0 || comment.TrimStart(' ') is not ['<' or '&', ..]:
                SkipPast("\n");
                break;
            case ['<', '!', '-', '-', ..] when _depth > 0:
                SkipPast("-->");
                break;
            case var _ when _rest.StartsWith("[CDATA["):
                SkipPast("[CDATA[");
                break;
            case ['{' or '[', ..]:
                BeginValue();
                _depth++;
                Copy(1);
                break;
            case ['"', ..] when _depth == 0:
                throw new JsonException("a member is outside its object");
            case [var one, ..] when _depth == 0 || one is ',' or '\uFEFF' or '\u200B' || char.IsWhiteSpace(one) || char.IsControl(one):
                _rest = _rest[1..];
                break;
            case ['}' or ']', ..]:
                _depth--;
                Copy(1);
                break;
            case ['"' or '\'', ..]:
                ReadString();
                break;
            case [var one, ..] when IsWord(one):
                ReadWord();
                break;
            default:
                Copy(1);
                break;
        }
    }

    private readonly void BeginValue() => _json.Append(_json[^1] is '[' or '{' or ':' ? "" : ",");

    private void ReadWord()
    {
        var length = 1;
        while (length < _rest.Length && IsWord(_rest[length]))
        {
            length++;
        }

        var quote = _rest[length..].TrimStart() is [':', ..] ? "\"" : "";
        BeginValue();
        _json.Append(quote);
        Copy(length);
        _json.Append(quote);
    }

    private void ReadString()
    {
        var quote = _rest[0];
        BeginValue();
        _json.Append('"');
        for (_rest = _rest[1..]; !_rest.IsEmpty; )
        {
            switch (_rest)
            {
                case ['\\', '"' or '\\' or '/' or 'b' or 'f' or 'n' or 'r' or 't', ..]:
                case ['\\', 'u', var a, var b, ..] when char.IsAsciiHexDigit(a) && char.IsAsciiHexDigit(b):
                    Copy(2);
                    break;
                case ['\\', 'x', var a, var b, ..] when char.IsAsciiHexDigit(a) && char.IsAsciiHexDigit(b):
                    Replace(2, @"\u00");
                    break;
                case ['\\', > ' ' and var sign, ..] when !char.IsLetterOrDigit(sign):
                    Replace(2, sign.ToString());
                    break;
                case [var one, .. var after] when one == quote && FollowsString(after):
                    Replace(1, "\"");
                    return;
                case ['\n' or '\t', ..]:
                    Replace(1, " ");
                    break;
                case [< ' ' or '"' or '\\', ..]:
                    Replace(1, string.Create(CultureInfo.InvariantCulture, $@"\u{(int)_rest[0]:x4}"));
                    break;
                default:
                    Copy(1);
                    break;
            }
        }
    }

    /// <summary>
    /// Whether the text after a quote shows that the quote ends its string. Otherwise the quote is part of the string, as in <c>"a 12"
    /// pan"</c>.
    /// </summary>
    private static bool FollowsString(ReadOnlySpan<char> text) =>
        text.TrimStart() is [] or [',' or ':' or '}' or ']', ..] or ['/', '/' or '*', ..] or ['<', '!', ..]
        || (char.IsWhiteSpace(text[0]) && text.TrimStart() is ['"', ..]);

    private void Copy(int length) => Replace(length, _rest[..length]);

    private void Replace(int length, scoped ReadOnlySpan<char> text)
    {
        _json.Append(text);
        _rest = _rest[length..];
    }

    private void SkipPast(string end) => _rest = _rest.IndexOf(end) is >= 0 and var at ? _rest[(at + end.Length)..] : [];
}
