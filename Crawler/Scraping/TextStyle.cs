namespace Wetware.Crawler.Scraping;

/// <summary>The formatting that the enclosing elements give a text, as far as Markdown can express it.</summary>
internal readonly record struct TextStyle(string? Link, bool IsDeleted, bool IsStrong, bool IsEmphasized, bool IsCode)
{
    /// <summary>
    /// The style of the space between two words: only what both have in common, so that no style starts or ends with a space.
    /// </summary>
    public TextStyle CommonWith(in TextStyle other) =>
        new(
            Link == other.Link ? Link : null,
            IsDeleted && other.IsDeleted,
            IsStrong && other.IsStrong,
            IsEmphasized && other.IsEmphasized,
            IsCode && other.IsCode
        );
}
