namespace Wetware.Crawler.Scraping;

/// <summary>A part of a paragraph that has one style.</summary>
/// <param name="Text">Its text; a line feed alone is a line break.</param>
/// <param name="Style">Its style.</param>
internal sealed record TextRun(string Text, TextStyle Style)
{
    /// <summary>Whether the text is the source of a formula in TeX.</summary>
    public bool IsTex { get; init; }

    /// <summary>If the run is an image, its URL, and <c>Text</c> is then its alt text; otherwise null.</summary>
    public string? Image { get; init; }
}
