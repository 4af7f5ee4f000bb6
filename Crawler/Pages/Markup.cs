namespace Wetware.Crawler.Pages;

/// <summary>The rules by which a text is divided into tags.</summary>
internal enum Markup
{
    /// <summary>HTML, with SVG and MathML inside it.</summary>
    Html,

    /// <summary>XML: no element contains raw text, and CDATA sections hide tags.</summary>
    Xml,

    /// <summary>The prescan of HTML for a charset declaration: only comments and attribute values hide tags.</summary>
    Prescan,
}
