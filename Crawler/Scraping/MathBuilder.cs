using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>Makes MathML for a formula that a page has only as positioned glyphs. The elements are not put into the page.</summary>
internal readonly struct MathBuilder(IDocument document)
{
    public IElement Node(string name, params IEnumerable<IElement> children)
    {
        var node = document.CreateElement(NamespaceNames.MathMlUri, name);
        foreach (var child in children)
        {
            node.AppendChild(child);
        }

        return node;
    }

    public IElement Token(string name, string text)
    {
        var token = Node(name);
        token.TextContent = text;
        return token;
    }

    public IElement Row(List<IElement> children) => children is [var only] ? only : Node("mrow", children);

    /// <summary>Creates a fraction. One without a bar is a binomial coefficient.</summary>
    public IElement Fraction(IEnumerable<IElement> parts, bool hasBar)
    {
        var fraction = Node("mfrac", parts);
        fraction.SetAttribute("linethickness", hasBar ? "medium" : "0");
        return fraction;
    }

    public IElement Struck(IEnumerable<IElement> parts)
    {
        var enclosure = Node("menclose", parts);
        enclosure.SetAttribute("notation", "updiagonalstrike");
        return enclosure;
    }
}
