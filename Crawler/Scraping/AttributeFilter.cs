using System.Text.RegularExpressions;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Decides which HTML attributes a crawl's CSS selectors might need. The parser drops the others, which would take much of a tree's memory.
/// Safe for concurrent use.
/// </summary>
internal sealed partial class AttributeFilter(string selectors, bool takesText)
{
    private readonly string _names = selectors
        .ToLowerInvariant()
        .Replace(".", " class ", StringComparison.Ordinal)
        .Replace("#", " id ", StringComparison.Ordinal);

    /// <summary>
    /// Matches selector syntax that can read attributes without naming them: escapes, ::html, and pseudo-classes such as :checked.
    /// </summary>
    [GeneratedRegex(
        @"\\|\[[^=\]]*[.|]|:(?!:|text|attr|url|not|has|is|scope|nth-|first-|last-|only-|contains)",
        RegexOptions.None,
        Timeout.Infinite
    )]
    private static partial Regex Indirect { get; }

    /// <summary>
    /// Creates the filter for a set of selectors. Returns null if they might need any attribute, so that none can be dropped.
    /// </summary>
    public static AttributeFilter? For(IEnumerable<string> selectors, bool takesText) =>
        string.Join(' ', selectors) is var all && Indirect.IsMatch(all) ? null : new(all, takesText);

    /// <summary>
    /// Whether to keep an attribute. Only common tags are filtered: the attributes of other tags can affect the tree or the resolution of
    /// links, or are few.
    /// </summary>
    public bool Keeps(ReadOnlySpan<char> tag, ReadOnlySpan<char> name) =>
        tag is not ("span" or "div" or "a" or "li" or "p" or "td" or "tr" or "img" or "path" or "dt" or "dl" or "ul")
        // These attributes affect an element's text: formulas, duplicates for screen readers, line numbers and icons.
        || (
            takesText
            && name
                is "class"
                    or "style"
                    or "hidden"
                    or "aria-hidden"
                    or "aria-label"
                    or "alt"
                    or "title"
                    or "data-latex"
                    or "data-tex"
                    or "data-c"
        )
        || _names.AsSpan().IndexOf(name) >= 0
        || name.Contains('.');
}
