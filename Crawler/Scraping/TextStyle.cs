namespace Wetware.Crawler.Scraping;

/// <summary>What the elements around a text make of it, as far as Markdown can say it.</summary>
internal readonly record struct TextStyle(string? Link, bool IsDeleted, bool IsStrong, bool IsEmphasized, bool IsCode)
{
    /// <summary>The style of the space between two words. So no style starts or ends with a space.</summary>
    public TextStyle CommonWith(in TextStyle other) =>
        new(
            Link == other.Link ? Link : null,
            IsDeleted && other.IsDeleted,
            IsStrong && other.IsStrong,
            IsEmphasized && other.IsEmphasized,
            IsCode && other.IsCode
        );
}
