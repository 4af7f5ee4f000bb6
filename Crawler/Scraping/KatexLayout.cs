using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Converts KaTeX's HTML back to MathML. KaTeX stacks rows in an element of class vlist, which lists them from the bottom up, so a
/// denominator precedes its numerator.
/// </summary>
internal sealed class KatexLayout(IDocument document, PageTree tree)
{
    private readonly MathBuilder _math = new(document);

    public static IElement MathOf(IElement formula, PageTree tree) => new KatexLayout(formula.Owner!, tree).RowOf([formula]);

    /// <summary>Whether an element has a class. Some versions of KaTeX put "katex-" before the name.</summary>
    private static bool Is(IElement element, string name) =>
        element.ClassList.Contains(name) || element.ClassList.Contains($"katex-{name}");

    private static bool Has(IElement element, string name) => element.Descendants<IElement>().Any(one => Is(one, name));

    private static List<IElement> StackOf(IElement element) =>
        [
            .. element
                .Children.FirstOrDefault(static one => Is(one, "vlist-t"))
                ?.FirstElementChild?.FirstElementChild?.Children.AsEnumerable()
                ?? [],
        ];

    /// <summary>
    /// Appends a node, and merges adjacent digits into one number. Each digit can have its own element, and in 10^3 only the last one has
    /// the exponent.
    /// </summary>
    private static void Append(List<IElement> row, IElement node)
    {
        var start = node.LocalName is "msup" or "msub" or "msubsup" ? node.FirstElementChild! : node;
        if (start.LocalName == "mn" && row is [.., { LocalName: "mn" } digits])
        {
            start.TextContent = digits.TextContent + start.TextContent;
            row.RemoveAt(row.Count - 1);
        }

        row.Add(node);
    }

    private IElement RowOf(IEnumerable<IElement> elements)
    {
        var row = new List<IElement>();
        foreach (var element in elements)
        {
            Read(element, row);
        }

        return _math.Row(row);
    }

    private void Read(IElement element, List<IElement> row)
    {
        tree.CheckTime();
        if (element.LocalName == "svg" || element.GetAttribute("style")?.Contains("transparent", StringComparison.Ordinal) == true)
        {
            return;
        }

        // Treat a function name as one text even if it has child elements: KaTeX puts the g of "log" into an element of its own.
        if (element.ChildElementCount == 0 || element.FirstChild is IText { Data: [>= 'a' and <= 'z', ..] })
        {
            if (element.TextContent.Trim('\u200B') is [var first, ..] text)
            {
                var isNumber = text.All(static one => char.IsAsciiDigit(one) || one == '.');
                Append(
                    row,
                    _math.Token(
                        isNumber ? "mn"
                            : char.IsLetter(first) ? "mi"
                            : "mtext",
                        text
                    )
                );
            }
        }
        else if (StructureOf(element) is { } structure)
        {
            Append(row, structure);
        }
        else
        {
            foreach (var child in element.Children)
            {
                Read(child, row);
            }
        }
    }

    /// <summary>Converts a structure, such as a fraction, to MathML. Returns null if the element only groups other elements.</summary>
    private IElement? StructureOf(IElement element)
    {
        if (element.LastElementChild is { } scripts && Is(scripts, "msupsub"))
        {
            // If there is only a subscript or only a superscript, the class vlist-t2 tells which: KaTeX puts it only on a stack that
            // reaches below the baseline.
            var (stem, levels) = (RowOf(element.Children.SkipLast(1)), StackOf(scripts));
            var name =
                levels.Count > 1 ? "msubsup"
                : scripts.FirstElementChild?.ClassList.Contains("vlist-t2") == true ? "msub"
                : "msup";
            return _math.Node(name, levels.Select(one => RowOf([one])).Prepend(stem));
        }

        if (Is(element, "mtable"))
        {
            var columns = element.Children.Select(StackOf).Where(static one => one.Count > 0).ToList();
            var rows = Enumerable.Range(0, columns.Select(static one => one.Count).DefaultIfEmpty().Max());
            return _math.Node("mtable", rows.Select(i => _math.Node("mtr", columns.Select(column => RowOf(column.Skip(i).Take(1))))));
        }

        return StackOf(element) is [_, ..] stack ? StackedOf(element, stack) : null;
    }

    private IElement StackedOf(IElement element, List<IElement> stack)
    {
        var parts = stack.ConvertAll(one => RowOf([one]));
        if (Is(element, "mfrac"))
        {
            return _math.Fraction(parts.Count > 1 ? [parts[^1], parts[0]] : parts, hasBar: parts.Count > 2);
        }

        if (Is(element, "sqrt"))
        {
            return element.Children.FirstOrDefault(static one => Is(one, "root")) is { } degree
                ? _math.Node("mroot", parts[0], RowOf(StackOf(degree)))
                : _math.Node("msqrt", parts[0]);
        }

        return parts switch
        {
            [var below, var sign, var above] => _math.Node("munderover", sign, below, above),
            [var stem, _] when Is(element, "overline") => _math.Node("mover", stem, _math.Token("mo", MathText.Overline)),
            [var stem, { TextContent: "" }] when stack[1].QuerySelector("line") is not null => _math.Struck([stem]),
            [var below, var sign] when Is(element, "op-limits") && Has(stack[0], "sizing") => _math.Node("munder", sign, below),
            [{ TextContent: not "" } stem, { TextContent: not "" } above] => _math.Node("mover", stem, above),
            _ => _math.Row(parts),
        };
    }
}
