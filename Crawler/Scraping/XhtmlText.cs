using System.Text.RegularExpressions;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Prepares XHTML for the HTML parser by expanding self-closing tags. The parser would read a self-closing script tag as a start tag, and
/// the rest of the page as its script.
/// </summary>
internal static partial class XhtmlText
{
    public static string AsHtml(string xhtml) => EmptyElement().Replace(xhtml, "<${name}${attributes}></${name}>");

    /// <summary>
    /// Matches an empty-element tag other than br, whose end tag HTML would read as a second line break. No match attempt crosses an angle
    /// bracket, so the time is linear.
    /// </summary>
    [GeneratedRegex(@"<(?!br[\s/])(?<name>(?>[A-Za-z][^\s/<>]*))(?<attributes>[^<>]*)/>", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex EmptyElement();
}
