using System.Globalization;

namespace Wetware.Crawler.Pages;

/// <summary>Reads a meta refresh or a Refresh header: "5; url=next.html" (WHATWG HTML, shared declarative refresh steps).</summary>
internal static class MetaRefresh
{
    /// <summary>The longest refresh delay, in seconds, that counts as soon. A page that stays longer is meant to be read.</summary>
    private const int SoonSecondsMax = 10;

    public static bool IsSoon(ReadOnlySpan<char> content) =>
        HtmlText.Before(content.TrimStart(HtmlText.White), HtmlText.White + ".;,") is var whole
        && (whole.IsEmpty || (int.TryParse(whole, CultureInfo.InvariantCulture, out var seconds) && seconds <= SoonSecondsMax));

    /// <summary>The reference to the next page; empty if the page reloads itself; null if the text is invalid.</summary>
    public static string? Target(ReadOnlySpan<char> content)
    {
        content = content.TrimStart(HtmlText.White);
        var text = content.TrimStart("0123456789.");
        if (text.Length == content.Length || HtmlText.Before(text, HtmlText.White + ";,").Length > 0)
        {
            return null;
        }

        text = text.TrimStart(HtmlText.White);
        text = text is [';' or ',', ..] ? text[1..].TrimStart(HtmlText.White) : text;
        if (text.StartsWith("url", StringComparison.OrdinalIgnoreCase) && text[3..].TrimStart(HtmlText.White) is ['=', .. var value])
        {
            text = value.TrimStart(HtmlText.White);
        }

        return (text is ['"' or '\'', .. var quoted] ? HtmlText.Before(quoted, text[..1].ToString()) : text).ToString();
    }
}
