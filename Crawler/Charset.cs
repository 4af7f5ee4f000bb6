using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler;

/// <summary>
/// Determines a page's encoding (WHATWG HTML, section 13.2.3): by its byte order mark, the HTTP header, a meta element, or an XML
/// declaration, in this order. Without any of these, it is UTF-8 if the bytes look like UTF-8, or else a guess from the bytes, or else
/// windows-1252.
/// </summary>
internal static class Charset
{
    private static readonly SearchValues<string> s_charset = SearchValues.Create(["charset"], StringComparison.OrdinalIgnoreCase);

    /// <summary>The encoding of a page.</summary>
    /// <param name="body">The page's bytes.</param>
    /// <param name="headerCharset">The charset parameter of its Content-Type, or null.</param>
    /// <param name="isHtml">False for XML and other text: meta elements are then ignored, and the default is UTF-8.</param>
    public static WebEncoding Detect(ReadOnlySpan<byte> body, string? headerCharset, bool isHtml = true)
    {
        var label = body switch
        {
            [0xEF, 0xBB, 0xBF, ..] => "utf-8",
            [0xFF, 0xFE, ..] => "utf-16le",
            [0xFE, 0xFF, ..] => "utf-16be",
            _ when WebEncoding.Find(headerCharset) is not null => headerCharset,
            [0x3C, 0, 0x3F, 0, 0x78, 0, ..] => "utf-16le",
            [0, 0x3C, 0, 0x3F, 0, 0x78, ..] => "utf-16be",
            _ => Declared(body, isHtml)?.Name switch
            {
                null => !isHtml || LooksLikeUtf8(body) ? "utf-8" : EncodingGuess.Of(body)?.Name ?? "windows-1252",
                // The page cannot be UTF-16: the declaration was readable as ASCII.
                "utf-16le" or "utf-16be" => "utf-8",
                "x-user-defined" => "windows-1252",
                var name => name,
            },
        };
        return WebEncoding.Find(label)!;
    }

    private static WebEncoding? Declared(ReadOnlySpan<byte> body, bool isHtml)
    {
        var head = Encoding.Latin1.GetString(body[..Math.Min(body.Length, Limits.CharsetPrescanBytes)]).AsSpan();
        // Also look for a meta element beyond the prescanned bytes. A browser that finds one there parses the page again (section
        // 13.2.3.4).
        var meta = isHtml ? FromMeta(head, Markup.Prescan) ?? FromLateMeta(body) : null;
        return meta ?? (head.StartsWith("<?xml") ? Assigned(head[..(head.IndexOf('>') + 1)], "encoding") : null);
    }

    private static WebEncoding? FromLateMeta(ReadOnlySpan<byte> body)
    {
        using var text = new PooledText(body.Length);
        return FromMeta(text.Room[..Encoding.Latin1.GetChars(body, text.Room)], Markup.Html);
    }

    private static WebEncoding? FromMeta(ReadOnlySpan<char> html, Markup markup)
    {
        var scanner = new HtmlScanner(html.ContainsAny(s_charset) ? html : [], markup);
        while (scanner.MoveNext())
        {
            var tag = scanner.Tag;
            var encoding = !tag.Is("meta")
                ? null
                : WebEncoding.Find(tag["charset"]) ?? (tag.Has("http-equiv", "content-type") ? Assigned(tag["content"], "charset") : null);
            if (encoding is not null)
            {
                return encoding;
            }
        }

        return null;
    }

    /// <summary>
    /// Finds an assignment such as "charset=utf-8" for the given name, and returns its encoding; null if there is none (section 2.5.3).
    /// </summary>
    private static WebEncoding? Assigned(ReadOnlySpan<char> text, string name)
    {
        while (text.IndexOf(name, StringComparison.OrdinalIgnoreCase) is >= 0 and var at)
        {
            text = text[(at + name.Length)..].TrimStart(HtmlText.White);
            if (text is ['=', ..])
            {
                text = text[1..].TrimStart(HtmlText.White);
                return text is ['"' or '\'', .. var quoted]
                    ? WebEncoding.Find(quoted[..Math.Max(quoted.IndexOf(text[0]), 0)])
                    : WebEncoding.Find(HtmlText.Before(text, HtmlText.White + ";"));
            }
        }

        return null;
    }

    private static bool LooksLikeUtf8(ReadOnlySpan<byte> body)
    {
        // Ignore an incomplete last character, which a truncated body can have.
        body = Rune.DecodeLastFromUtf8(body, out _, out var last) == OperationStatus.NeedMoreData ? body[..^last] : body;
        return !Ascii.IsValid(body) && Utf8.IsValid(body);
    }
}
