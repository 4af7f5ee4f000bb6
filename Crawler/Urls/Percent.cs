using System.Buffers;
using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Crawler.Encodings;

namespace Wetware.Crawler.Urls;

/// <summary>Percent-encoding (WHATWG URL, section 1.3). Each set holds the characters that a part of a URL leaves unescaped.</summary>
internal static class Percent
{
    public static readonly SearchValues<char> Opaque = Except("");
    public static readonly SearchValues<char> Fragment = Except(" \"<>`");
    public static readonly SearchValues<char> Query = Except(" \"#<>");
    public static readonly SearchValues<char> SpecialQuery = Except(" \"#<>'");
    public static readonly SearchValues<char> Path = Except(" \"#<>?^`{}");
    public static readonly SearchValues<char> UserInfo = Except(" \"#<>?^`{}/:;=@[\\]|");
    public static readonly SearchValues<char> Form = Except("\"#<>?^`{}/:;=@[\\]|$%&+,!'()~");
    private static readonly SearchValues<char> Rfc3986 = Except(" \"#<>^`{}[\\]|%'");

    public static string Encode(ReadOnlySpan<char> text, SearchValues<char> bare, WebEncoding? encoding = null) =>
        text.ContainsAnyExcept(bare) ? (encoding ?? WebEncoding.Utf8).EncodeForUrl(text, bytes => Encode(bytes, bare)) : text.ToString();

    /// <summary>Escapes the bytes above ASCII in a text that was read as Latin-1, such as a header.</summary>
    public static string EncodeOctets(string text) => Ascii.IsValid(text) ? text : Encode(Encoding.Latin1.GetBytes(text), Opaque);

    /// <summary>
    /// Normalizes percent-escapes (RFC 3986, section 6.2.2): unreserved characters are unescaped, other escapes are in upper case, and
    /// characters that need an escape get one.
    /// </summary>
    public static string Normalize(ReadOnlySpan<char> text)
    {
        var result = new StringBuilder(text.Length);
        while (text.IndexOf('%') is >= 0 and var at)
        {
            result.Append(Encode(text[..at], Rfc3986));
            var isEscape = StartsWithEscape(text[at..]);
            var octet = isEscape
                ? byte.Parse(text.Slice(at + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
                : (byte)'%';
            Append(result, octet, char.IsAsciiLetterOrDigit((char)octet) || "-._~"u8.Contains(octet));
            text = text[(at + (isEscape ? 3 : 1))..];
        }

        return result.Append(Encode(text, Rfc3986)).ToString();
    }

    public static bool HasOneSpelling(ReadOnlySpan<char> text) => !text.ContainsAnyExcept(Rfc3986);

    public static bool StartsWithEscape(ReadOnlySpan<char> text) =>
        text is ['%', var high, var low, ..] && char.IsAsciiHexDigit(high) && char.IsAsciiHexDigit(low);

    private static string Encode(byte[] bytes, SearchValues<char> bare)
    {
        var result = new StringBuilder();
        foreach (var octet in bytes)
        {
            Append(result, octet, bare.Contains((char)octet));
        }

        return result.ToString();
    }

    private static void Append(StringBuilder result, byte octet, bool isBare)
    {
        Invariant.Check(!isBare || octet < 0x7F);
        _ = isBare ? result.Append((char)octet) : result.Append(CultureInfo.InvariantCulture, $"%{octet:X2}");
    }

    private static SearchValues<char> Except(string escaped) =>
        SearchValues.Create([.. Enumerable.Range(' ', 0x7F - ' ').Select(code => (char)code).Except(escaped)]);
}
