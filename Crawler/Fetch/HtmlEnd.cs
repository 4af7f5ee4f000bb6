using System.Text;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Detects a truncated HTML page when the response has no length, so that HTTP cannot tell its end from a broken connection.
/// </summary>
internal static class HtmlEnd
{
    /// <summary>
    /// Whether a page seems truncated: it has no end tag for html or body, and either stops inside a tag or has an end tag for head. HTML
    /// allows omitting all three end tags, but a page that closes its head normally closes its body too.
    /// </summary>
    public static bool IsMissing(ReadOnlySpan<byte> page)
    {
        var tail = page[(page.LastIndexOf((byte)'>') + 1)..];
        var isInTag =
            tail.IndexOf((byte)'<') is >= 0 and var at && tail[(at + 1)..] is [] or [(byte)'/' or (>= (byte)'a' and <= (byte)'z'), ..];
        return !HasEndTag(page, "html"u8) && !HasEndTag(page, "body"u8) && (isInTag || HasEndTag(page, "head>"u8));
    }

    private static bool HasEndTag(ReadOnlySpan<byte> page, ReadOnlySpan<byte> name)
    {
        for (var end = page.Length; page[..end].LastIndexOf("</"u8) is >= 0 and var at; end = at)
        {
            var rest = page[(at + 2)..];
            if (rest.Length >= name.Length && Ascii.EqualsIgnoreCase(rest[..name.Length], name))
            {
                return true;
            }
        }

        return false;
    }
}
