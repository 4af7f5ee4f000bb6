namespace Wetware.Crawler.Scraping;

/// <summary>What the enclosing elements of a text node say about its role in the page.</summary>
internal readonly record struct TextContext
{
    /// <summary>The index, in document order, of the innermost block element.</summary>
    public int Block { get; init; }

    /// <summary>The index of the outermost code block or data table, which is kept or dropped as a whole; 0 for none.</summary>
    public int Unit { get; init; }

    /// <summary>Whether a browser does not show the text.</summary>
    public bool IsHidden { get; init; }

    public bool IsLinked { get; init; }

    /// <summary>Whether the markup suggests that the text is not part of the running text.</summary>
    public bool IsDoubted { get; init; }

    /// <summary>
    /// Whether the text is in a part of the page that cannot contain the title or the lead paragraph, such as a menu, a caption or the
    /// comments.
    /// </summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether the text describes an image of the article.</summary>
    public bool IsCaption { get; init; }

    /// <summary>Whether the text is in italics or small print.</summary>
    public bool IsAside { get; init; }

    /// <summary>Whether the text is in a footnote or the like.</summary>
    public bool IsNote { get; init; }
}
