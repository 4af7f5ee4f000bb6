using System.Globalization;
using System.Text;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Reads the HTML or the SVG of MathJax 3 back as MathML. Both forms carry the names of the MathML elements, and the code point of each
/// glyph.
/// </summary>
internal sealed class MathJaxLayout(IDocument document, PageTree tree)
{
    /// <summary>The code point of the mathematical italic A. Those of the other capitals and of the small letters follow it.</summary>
    private const int ItalicA = 0x1D434;

    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private readonly MathBuilder _math = new(document);

    public static IElement MathOf(IElement formula, PageTree tree)
    {
        var layout = new MathJaxLayout(formula.Owner!, tree);
        return layout._math.Row([.. layout.PartsOf(formula).Select(layout.Read)]);
    }

    /// <summary>The name of the MathML element that an element represents; null for an element that serves only the layout.</summary>
    private static string? NameOf(IElement element) =>
        (
            element.GetAttribute("data-mml-node")
            ?? (element.LocalName.StartsWith("mjx-", StringComparison.Ordinal) ? element.LocalName[4..] : "")
        ) switch
        {
            "TeXAtom" or "texatom" => "mrow",
            ['m', ..] name when name.All(char.IsAsciiLetterLower) => name,
            _ => null,
        };

    /// <summary>The vertical offset of a part in SVG, read from a transform such as "translate(533, 413) scale(0.7)".</summary>
    private static double HeightOf(IElement part) =>
        part.GetAttribute("transform")?.Split('(', ',', ')') is ["translate", _, var y, ..]
        && double.TryParse(y, NumberStyles.Float, CultureInfo.InvariantCulture, out var height)
            ? height
            : 0;

    private IEnumerable<IElement> PartsOf(IElement element)
    {
        tree.CheckTime();
        return element
            .Children.Where(static one => one.LocalName != "mjx-surd")
            .SelectMany(one => NameOf(one) is null ? PartsOf(one) : [one]);
    }

    private IElement Read(IElement element)
    {
        var name = NameOf(element)!;
        if (name is "mi" or "mn" or "mo" or "mtext" or "ms")
        {
            return _math.Token(name, GlyphsOf(element));
        }

        // MathJax lists the parts in drawing order. Rearrange them into the order that MathML expects.
        var isSvg = element.LocalName == "g";
        var drawn = PartsOf(element).ToList();
        var ordered = (name, drawn) switch
        {
            ("msqrt" or "mroot", [.. var rest, _]) when isSvg => rest,
            (_, [var first, .. var rest]) when element.FirstElementChild!.LocalName is "mjx-over" or "mjx-root" => [.. rest, first],
            ("msubsup" or "munderover", [var stem, var one, var other]) when !isSvg || HeightOf(one) > HeightOf(other) =>
            [
                stem,
                other,
                one,
            ],
            _ => drawn,
        };
        var parts = ordered.Select(Read);
        return name switch
        {
            "mfrac" => _math.Fraction(
                parts,
                hasBar: isSvg ? element.LastElementChild?.LocalName == "rect" : element.FirstElementChild?.HasAttribute("atop") != true
            ),
            "menclose" when element.LastElementChild?.LocalName is "line" or "mjx-ustrike" or "mjx-dstrike" => _math.Struck(parts),
            _ => _math.Node(name, parts),
        };
    }

    private string GlyphsOf(IElement element)
    {
        tree.CheckTime();
        var digits = element.GetAttribute("data-c")
            ?? element.ClassList.FirstOrDefault(static one => one.StartsWith("mjx-c", StringComparison.Ordinal))?[5..];
        if (!int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code) || !Rune.IsValid(code))
        {
            return element.ChildElementCount == 0 ? element.TextContent : string.Concat(element.Children.Select(GlyphsOf));
        }

        // Map mathematical italic letters to ASCII. The italic h is outside their Unicode block, at U+210E (Planck constant).
        return code == '\u210E' ? "h"
            : code >= ItalicA && code < ItalicA + Letters.Length ? Letters[code - ItalicA].ToString()
            : char.ConvertFromUtf32(code);
    }
}
