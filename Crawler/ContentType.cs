using System.Buffers;
using System.Text;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler;

/// <summary>Reads a Content-Type header, and finds the type of a body that lacks one (WHATWG MIME Sniffing).</summary>
internal static class ContentType
{
    private static readonly string[] HtmlStarts =
        "<!DOCTYPE HTML,<HTML,<HEAD,<SCRIPT,<IFRAME,<H1,<DIV,<FONT,<TABLE,<A,<STYLE,<TITLE,<B,<BODY,<BR,<P,<!--".Split(',');

    private static readonly (string Start, string Type)[] Signatures =
    [
        ("%PDF-", "application/pdf"),
        ("%!PS-Adobe-", "application/postscript"),
        ("GIF87a", "image/gif"),
        ("GIF89a", "image/gif"),
        ("\u0089PNG\r\n\u001A\n", "image/png"),
        ("\u00FF\u00D8\u00FF", "image/jpeg"),
        ("\u001F\u008B\u0008", "application/x-gzip"),
        ("PK\u0003\u0004", "application/zip"),
    ];

    private static readonly SearchValues<byte> BinaryBytes = SearchValues.Create([
        .. Enumerable.Range(0, 0x20).Except([0x09, 0x0A, 0x0C, 0x0D, 0x1B]).Select(code => (byte)code),
    ]);

    /// <summary>The media type in lower case, without parameters: "text/html". Empty if the header names no type.</summary>
    public static string MediaTypeOf(string? header) =>
        Parse(header).Type is not ("unknown/unknown" or "application/unknown") and var type ? type : "";

    /// <summary>The charset parameter, or null.</summary>
    public static string? CharsetOf(string? header) => Parse(header).Charset;

    /// <summary>The type that the header names. If it names none, the type that the body's start shows (section 7.1).</summary>
    /// <param name="header">The Content-Type header.</param>
    /// <param name="body">The decompressed body.</param>
    /// <param name="noSniff">
    /// Whether the server has sent "X-Content-Type-Options: nosniff". The body is then never detected as HTML or XML.
    /// </param>
    public static string Sniff(string? header, ReadOnlySpan<byte> body, bool noSniff = false)
    {
        var named = MediaTypeOf(header);
        if (named.Length > 0 || body.IsEmpty)
        {
            return named;
        }

        var head = Encoding.Latin1.GetString(body[..Math.Min(body.Length, Limits.SniffBytes)]);
        var markup = noSniff ? [] : head.AsSpan().TrimStart(HtmlText.White);
        foreach (var start in HtmlStarts)
        {
            if (markup.StartsWith(start, StringComparison.OrdinalIgnoreCase) && markup[start.Length..] is [' ' or '>', ..])
            {
                return "text/html";
            }
        }

        return markup.StartsWith("<?xml")
            ? "text/xml"
            : Array.Find(Signatures, one => head.StartsWith(one.Start, StringComparison.Ordinal)).Type
                ?? (IsBinary(body) ? "application/octet-stream" : "text/plain");
    }

    /// <summary>Whether the type is HTML or XHTML.</summary>
    public static bool IsHtml(string mediaType) => mediaType is "text/html" or "application/xhtml+xml";

    internal static bool IsXml(string mediaType) =>
        mediaType is "text/xml" or "application/xml" || mediaType.EndsWith("+xml", StringComparison.Ordinal);

    internal static bool IsJson(string mediaType) =>
        mediaType is "application/json" or "text/json" || mediaType.EndsWith("+json", StringComparison.Ordinal);

    internal static bool IsBinary(ReadOnlySpan<byte> body) =>
        body is not ([0xFE, 0xFF, ..] or [0xFF, 0xFE, ..]) && body[..Math.Min(body.Length, Limits.SniffBytes)].ContainsAny(BinaryBytes);

    /// <summary>Parses the header. If it lists several types, the last valid one is used (WHATWG Fetch, "extract a MIME type").</summary>
    private static (string Type, string? Charset) Parse(ReadOnlySpan<char> header)
    {
        (string Type, string? Charset) found = ("", null);
        while (!header.IsEmpty)
        {
            var value = HeaderText.Next(ref header, ',');
            var name = HeaderText.Next(ref value, ';');
            var slash = name.Length <= Limits.TextCharactersMax ? name.IndexOf('/') : -1;
            if (slash > 0 && HeaderText.IsToken(name[..slash]) && HeaderText.IsToken(name[(slash + 1)..]) && name is not "*/*")
            {
                var type = name.ToString().ToLowerInvariant();
                found = (type, HeaderText.Parameter(value, "charset") ?? (type == found.Type ? found.Charset : null));
            }
        }

        return found;
    }
}
