using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Keeps superscripts and subscripts apart from their neighbours, as in 2^64, x_i and 3 1/2.</summary>
internal static class ScriptMarks
{
    /// <summary>What goes before and after the text of an element.</summary>
    /// <param name="element">Any inline element.</param>
    /// <param name="before">The character before it.</param>
    public static (string Open, string Close) Of(IElement element, char before)
    {
        var mark = element.LocalName switch
        {
            "sup" => "^",
            "sub" => "_",
            _ => "",
        };
        if (element.LocalName == "span" && char.IsDigit(before) && element.ClassName?.Contains("frac", StringComparison.Ordinal) == true)
        {
            // A "frac" span after a digit is the fraction of a mixed number if it has a slash, and then gets a space. Otherwise it is the
            // cents of a price.
            return (element.TextContent.AsSpan().ContainsAny('/', '\u2044') ? " " : "", "");
        }

        if (mark is "" || element.TextContent.Trim() is not [var first, ..] text)
        {
            return ("", "");
        }

        // Recognize a fraction that is typeset as a superscript, a slash and a subscript.
        if (
            mark is "^"
                ? IsFraction(element, static one => one.NextSibling, "sub")
                : IsFraction(element, static one => one.PreviousSibling, "sup")
        )
        {
            var gap = mark is "^" && char.IsLetterOrDigit(before) ? " " : "";
            return text.All(char.IsDigit) || text.Length == 1 ? (gap, "") : (gap + "(", ")");
        }

        // These need no mark, because they read the same on the baseline: [1], the trademark sign, 1st and H2O.
        var after = CharacterAfter(element);
        if (
            !(char.IsLetterOrDigit(first) || first is '-' or '+' or '\u2212' or '\u2013' or '(')
            || (mark is "^" && text is "st" or "nd" or "rd" or "th" or "er")
            || (mark is "_" && char.IsLetter(before) && text.All(char.IsAsciiDigit) && !char.IsDigit(after))
        )
        {
            return ("", "");
        }

        var unsigned = char.IsLetterOrDigit(first) ? text : text[1..];
        var isOneTerm =
            text is ['(', .., ')'] || ((unsigned.All(char.IsDigit) || unsigned.All(char.IsLetter)) && !char.IsLetterOrDigit(after));
        return isOneTerm ? (mark, "") : (mark + "(", ")");
    }

    private static bool IsFraction(INode part, Func<INode, INode?> next, string other) =>
        next(part) is { } slash
        && slash.TextContent.Trim() is "/" or "\u2044"
        && next(slash) is IElement element
        && element.LocalName == other;

    private static char CharacterAfter(INode node)
    {
        while (node.NextSibling is null && node.Parent is IElement parent && !PageText.IsBlock(parent))
        {
            node = parent;
        }

        var next = node.NextSibling;
        while (next is IElement { LocalName: not ("sup" or "sub") } element && !PageText.IsBlock(element))
        {
            next = element.FirstChild;
        }

        return next is IText { Data: [var first, ..] } ? first : ' ';
    }
}
