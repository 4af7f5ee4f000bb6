using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Finds mathematical formulas. A renderer can write the same formula into a page up to three times: as its source, as MathML, and as
/// positioned glyphs.
/// </summary>
internal static class Formulas
{
    /// <summary>
    /// The formula that an element represents, and whether its text is TeX source instead of plain text; null if the element is not a
    /// formula.
    /// </summary>
    public static (string Text, bool IsTex)? Of(IElement element, PageTree tree)
    {
        if (element.LocalName == "script")
        {
            return IsSource(element) ? (Clean(element.TextContent), true) : null;
        }

        if (element.LocalName == "img")
        {
            var isFormula = HasClass(element, "latex", "tex", "math", "mwe-math-fallback-image-inline", "mwe-math-fallback-image-display");
            return isFormula && element.GetAttribute("alt") is { Length: > 0 } alt ? (Clean(alt), true) : null;
        }

        if (!IsFormula(element))
        {
            return null;
        }

        // Skip the preview and the output that MathJax 2 puts before the script with the formula's source.
        if (IsRenderingOfScript(element))
        {
            return ("", false);
        }

        var math =
            element.LocalName == "math" ? element : element.Descendants<IElement>().FirstOrDefault(static one => one.LocalName == "math");
        var root = math ?? element.Descendants<IElement>().FirstOrDefault(static one => one.HasAttribute("data-latex"));
        var source = (root is null ? null : SourceOf(root)) ?? SourceOf(element);
        math ??=
            element.LocalName == "mjx-container" ? MathJaxLayout.MathOf(element, tree)
            : HasClass(element, "katex") && element.ChildElementCount > 0 ? KatexLayout.MathOf(element, tree)
            : null;
        return source is not null ? (Clean(source), true)
            : math is not null ? (MathText.Of(math, tree), false)
            : null;
    }

    /// <summary>Whether an element holds one formula. Its hidden parts belong to the formula, and must not be removed as clutter.</summary>
    public static bool IsFormula(IElement element) =>
        element.LocalName is "math" or "mjx-container"
        || (
            element.LocalName is "span" or "div"
            && element.ClassName is { } names
            && (names.Contains("katex", StringComparison.Ordinal) || names.Contains("ath", StringComparison.Ordinal))
            && HasClass(
                element,
                "katex",
                "mwe-math-element",
                "MathJax",
                "MathJax_Preview",
                "MathJax_Display",
                "MathJax_SVG",
                "MathJax_SVG_Display",
                "MathJax_CHTML"
            )
        );

    public static bool IsSource(IElement element) =>
        element.LocalName == "script" && element.GetAttribute("type")?.StartsWith("math/tex", StringComparison.OrdinalIgnoreCase) == true;

    private static bool HasClass(IElement element, params string[] names) => Array.Exists(names, name => element.ClassList.Contains(name));

    private static bool IsRenderingOfScript(IElement element)
    {
        if (element.ClassName?.Contains("MathJax", StringComparison.Ordinal) != true)
        {
            return false;
        }

        var next = element.NextElementSibling;
        return next is not null && (IsSource(next) || (element.ClassList.Contains("MathJax_Preview") && IsFormula(next)));
    }

    private static string? SourceOf(IElement element)
    {
        var annotation = element
            .Descendants<IElement>()
            .FirstOrDefault(static one =>
                one.LocalName == "annotation" && one.GetAttribute("encoding")?.EndsWith("tex", StringComparison.OrdinalIgnoreCase) == true
            );

        // Use alttext only if it looks like TeX, because many publishers put a description for screen readers there.
        var alternative = element.GetAttribute("alttext") is { } text && text.AsSpan().ContainsAny(@"\^_") ? text : null;
        return Array.Find(
            [annotation?.TextContent, element.GetAttribute("data-latex"), element.GetAttribute("data-tex"), alternative],
            static one => !string.IsNullOrWhiteSpace(one)
        );
    }

    /// <summary>Puts TeX source on one line, and removes its comments and the wrapper that MediaWiki adds.</summary>
    private static string Clean(string tex)
    {
        const string Wrapper = @"{\displaystyle ";
        var words = tex.Split('\n')
            .SelectMany(static line => WithoutComment(line).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        tex = string.Join(' ', words);
        return tex.StartsWith(Wrapper, StringComparison.Ordinal) && tex.EndsWith('}') ? tex[Wrapper.Length..^1].TrimEnd() : tex;

        // LaTeXML ends lines with "%", an empty TeX comment. Remove only that, because any other "%" may be a real percent sign.
        static string WithoutComment(string line) =>
            line.TrimEnd() is [.. var start, not '\\' and not (>= '0' and <= '9') and var last, '%'] ? start + last : line;
    }
}
