namespace Wetware.Protocol.Crawls;

/// <summary>What can be extracted from any HTML page without a selector. Each part is a field with its name in lower case.</summary>
[Flags]
public enum PageParts
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>The main content as plain text, without menus, headers and footers.</summary>
    Text = 1,

    /// <summary>The main content as Markdown, with absolute links.</summary>
    Markdown = 2,

    /// <summary>A list with the values of the JSON-LD scripts.</summary>
    JsonLd = 4,

    /// <summary>An object with the OpenGraph properties, such as "og:title". A repeated property has a list of values.</summary>
    OpenGraph = 8,

    /// <summary>An object with the named meta tags, such as "description". A repeated tag has a list of values.</summary>
    Meta = 16,
}
