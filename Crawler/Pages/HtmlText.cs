using System.Text;
using Wetware.Core;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Tables;

namespace Wetware.Crawler.Pages;

/// <summary>White space and character references in HTML (WHATWG HTML, sections 13.2.5.72 to 13.2.5.80).</summary>
internal static class HtmlText
{
    public const string White = " \t\n\f\r";
    private const int LongestName = 32;

    private static Dictionary<string, string> Entities => field ??= Table.Rows("entities").ToDictionary(row => row[0], Table.Text);

    /// <summary>The text before the first occurrence of any character in <c>ends</c>; the whole text if none occurs.</summary>
    public static ReadOnlySpan<char> Before(ReadOnlySpan<char> text, string ends) =>
        text.IndexOfAny(ends) is >= 0 and var at ? text[..at] : text;

    /// <summary>Splits only the start of a text into words, so that a huge text does not become millions of strings.</summary>
    public static string[] Words(string? text, string separators = White) =>
        text is null ? [] : TextCut.At(text, Limits.WordCharactersMax).Split([.. separators], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The words of a rel attribute. Search engines also accept commas between them.</summary>
    public static string[] Relations(string? text) =>
        text is null ? [] : Array.ConvertAll(Words(text, White + ","), word => word.ToLowerInvariant());

    public static string Decode(ReadOnlySpan<char> text, bool isAttribute)
    {
        if (!text.ContainsAny('&', '\0'))
        {
            return text.ToString();
        }

        var result = new StringBuilder(text.Length);
        while (text.IndexOf('&') is >= 0 and var at)
        {
            result.Append(text[..at]);
            text = text[(at + 1)..];
            var (value, length) = text is ['#', ..] ? Numeric(text) : Named(text, isAttribute);
            Invariant.Check(length > 0 || value == "&");
            result.Append(value);
            text = text[length..];
        }

        return result.Append(text).Replace('\0', '\uFFFD').ToString();
    }

    private static (string Value, int Length) Named(ReadOnlySpan<char> text, bool isAttribute)
    {
        var letters = 0;
        while (letters < Math.Min(text.Length, LongestName) && char.IsAsciiLetterOrDigit(text[letters]))
        {
            letters++;
        }

        for (var length = Math.Min(letters + 1, text.Length); length > 1; length--)
        {
            if (Entities.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(text[..length], out var value))
            {
                // In an attribute, a reference without a semicolon stays text if "=", a letter or a digit follows: "?a=1&copy=2" is a
                // query, and contains no copyright sign.
                var isParameter = isAttribute && text[length - 1] != ';' && (length < letters || text[length..] is ['=', ..]);
                return isParameter ? ("&", 0) : (value, length);
            }
        }

        return ("&", 0);
    }

    private static (string Value, int Length) Numeric(ReadOnlySpan<char> text)
    {
        var (start, radix) = text is [_, 'x' or 'X', ..] ? (2, 16) : (1, 10);
        var (at, point) = (start, 0);
        for (; at < text.Length && (radix == 16 ? char.IsAsciiHexDigit(text[at]) : char.IsAsciiDigit(text[at])); at++)
        {
            point = Math.Min((point * radix) + Uri.FromHex(text[at]), 0x110000);
        }

        var value =
            point is >= 0x80 and <= 0x9F ? WebEncoding.Find("windows-1252")!.Decode([(byte)point])
            : Rune.IsValid(point) ? char.ConvertFromUtf32(point)
            : "\uFFFD";
        return at == start ? ("&", 0) : (value, text[at..] is [';', ..] ? at + 1 : at);
    }
}
