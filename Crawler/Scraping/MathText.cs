using System.Text;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Writes MathML as plain text on one line. Brackets replace the grouping that the layout shows, so the meaning is kept: (a+b)/2, 3 1/2,
/// (1/2)x.
/// </summary>
internal sealed class MathText(PageTree tree)
{
    public const string Overline = "\u203E";

    public static string Of(IElement math, PageTree tree) => new MathText(tree).Write(math).Trim();

    /// <summary>Puts a text in parentheses, unless it is a number, a single character, or already in one pair of parentheses.</summary>
    private static string Group(string text) => IsTerm(text) ? text : $"({text})";

    private static bool IsTerm(string text) =>
        text.Length <= 1
        || text.All(static one => char.IsDigit(one) || one == '.')
        || text.EnumerateRunes().Count() == 1
        || (text is ['(', .., ')'] && !ClosesEarly(text));

    private static bool ClosesEarly(string text)
    {
        var depth = 0;
        return text[..^1]
            .Any(one =>
                (
                    depth +=
                        one == '(' ? 1
                        : one == ')' ? -1
                        : 0
                ) == 0
            );
    }

    /// <summary>Unwraps grouping elements that have a single child, and returns the innermost element.</summary>
    private static IElement Core(IElement element) =>
        element is { LocalName: "mrow" or "mstyle" or "mpadded", ChildElementCount: 1 } ? Core(element.FirstElementChild!) : element;

    /// <summary>Whether a fraction or a power next to this character needs no brackets.</summary>
    private static bool IsLoose(char one) => "+-\u2212\u00B1=\u2260<>\u2264\u2265\u2248\u2192,; ".Contains(one, StringComparison.Ordinal);

    private string Write(IElement element)
    {
        tree.CheckTime();
        var name = element.LocalName;
        if (name is "annotation" or "annotation-xml" or "mphantom" or "none" or "mprescripts")
        {
            return "";
        }

        if (element.ChildElementCount == 0 && name is not ("mfenced" or "msqrt"))
        {
            // Remove the invisible operators U+2061 to U+2064, such as "invisible times".
            var text = string.Concat(element.TextContent.Where(static one => one is < '\u2061' or > '\u2064'));
            return name is "mspace" ? " "
                : name is "mtext" ? text
                : text.Trim();
        }

        var parts = element.Children.Select(Write).ToArray();
        ItemList.RequireRoom(parts.Sum(static one => (long)one.Length));
        return (name, parts) switch
        {
            ("mfrac", [var above, var below]) when element.GetAttribute("linethickness")?.TrimEnd("ptxem".ToCharArray()) is "0" or "0.0" =>
                $"{Group(above)} choose {Group(below)}",
            ("mfrac", [var above, var below]) => $"{Group(above)}/{Group(below)}",
            ("msqrt", _) => "\u221A" + Group(Row(element, parts)),
            ("menclose", _) => Enclosed(element.GetAttribute("notation") ?? "", Row(element, parts)),
            ("mroot", [var radicand, var degree]) => $"{Group(radicand)}^(1/{Group(degree)})",
            ("msup", [var stem, "\u2032" or "\u2033" or "'" or "\u00B0"]) => Stem(stem) + parts[1],
            ("msup" or "mover", [var stem, var above]) => $"{Stem(stem)}^{Group(above)}",
            ("msub" or "munder", [var stem, var below]) => $"{Stem(stem)}_{Group(below)}",
            ("msubsup" or "munderover", [var stem, var below, var above]) => $"{Stem(stem)}_{Group(below)}^{Group(above)}",
            ("mmultiscripts", [var stem, ..]) => Scripts(element, stem, parts),
            ("mfenced", _) => (element.GetAttribute("open") ?? "(")
                + string.Join(element.GetAttribute("separators") is { } marks ? string.Concat(marks.Trim().Take(1)) : ",", parts)
                + (element.GetAttribute("close") ?? ")"),
            ("mtable", _) => string.Join("; ", parts),
            ("mtr" or "mlabeledtr", _) => string.Join(", ", parts),
            ("semantics" or "maction", [var first, ..]) => first,
            _ => Row(element, parts),
        };

        string Stem(string text) => Core(element.FirstElementChild!).ChildElementCount == 0 ? text : Group(text);
    }

    /// <summary>
    /// Writes an enclosed expression. Notations that only highlight their content, such as a box or a circle, are dropped.
    /// </summary>
    private static string Enclosed(string notation, string text) =>
        notation.Contains("strike", StringComparison.Ordinal) ? $"cancel({text})"
        : notation.Trim() == "radical" ? "\u221A" + Group(text)
        : notation.Trim() == "top" ? $"{Group(text)}^{Overline}"
        : text;

    private static string Scripts(IElement element, string stem, string[] parts)
    {
        var split = element.Children.TakeWhile(static one => one.LocalName != "mprescripts").Count();
        return $"{Pairs(parts.Skip(split + 1))} {stem}{Pairs(parts[1..Math.Max(split, 1)])}".TrimStart();

        static string Pairs(IEnumerable<string> scripts) =>
            string.Concat(scripts.Select(static (text, i) => text is "" ? "" : (i % 2 == 0 ? "_" : "^") + Group(text)));
    }

    /// <summary>Joins the parts of a row, and separates parts that would otherwise merge: x^2 followed by 3 must not become x^23.</summary>
    private static string Row(IElement element, string[] parts)
    {
        var items = element.Children.Select(Core).Zip(parts).Where(static one => one.Second.Length > 0).ToList();
        var row = new StringBuilder();
        var isOpen = false;
        foreach (var (i, (child, part)) in items.Index())
        {
            var (before, after) = (row.Length > 0 ? row[^1] : ' ', i + 1 < items.Count ? items[i + 1].Second[0] : ' ');
            var isFraction = child.LocalName == "mfrac";
            var isMixed =
                isFraction
                && i > 0
                && items[i - 1].First.LocalName == "mn"
                && child.Children.All(static one => Core(one).LocalName == "mn");
            var isAlone = (IsLoose(before) || before is '(' or '[' or '{') && (IsLoose(after) || after is ')' or ']' or '}');
            if (isMixed && !(IsLoose(after) || after is ')' or ']' or '}'))
            {
                row.Insert(row.Length - items[i - 1].Second.Length, '(').Append(' ').Append(part).Append(')');
                isOpen = false;
                continue;
            }

            var text = isFraction && !isMixed && !isAlone ? $"({part})" : part;
            var isWord =
                (child.LocalName == "mi" && part.Length > 2) || (i > 0 && items[i - 1] is { First.LocalName: "mi", Second.Length: > 2 });
            var merges = char.IsLetterOrDigit(before) && char.IsLetterOrDigit(text[0]) && (isOpen || isWord || char.IsDigit(text[0]));
            row.Append(merges ? " " : "").Append(text);
            isOpen = child.ChildElementCount > 0;
        }

        return row.ToString();
    }
}
