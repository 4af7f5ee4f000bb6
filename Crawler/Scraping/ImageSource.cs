using AngleSharp.Dom;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler.Scraping;

/// <summary>Finds what an image shows, and what an icon means.</summary>
internal static class ImageSource
{
    /// <summary>The references that may be the image, the best first. With lazy loading, src is only a placeholder.</summary>
    public static IEnumerable<string?> References(IElement image) =>
        SourceSet
            .LazySources.Select(image.GetAttribute)
            .Concat(SourceSet.LazySets.Select(name => SourceSet.Largest(image.GetAttribute(name))))
            .Append(image.GetAttribute("src"))
            .Append(SourceSet.Largest(image.GetAttribute("srcset")))
            .Concat(
                from source in image.ParentElement is { LocalName: "picture" } picture ? picture.Children.AsEnumerable() : []
                select SourceSet.Largest(source.GetAttribute("data-srcset") ?? source.GetAttribute("srcset"))
            )
            .Where(static one => !string.IsNullOrWhiteSpace(one));

    /// <summary>The alt text of an emoji image; null if the element is not an emoji.</summary>
    public static string? EmojiOf(IElement element) =>
        element.LocalName == "img" && element.ClassList.Contains("emoji") && element.GetAttribute("alt") is { Length: > 0 } alt
            ? alt
            : null;

    /// <summary>Whether an element's text is the name of an icon, which an icon font such as Material Icons draws as a symbol.</summary>
    public static bool IsNamedIcon(IElement element) =>
        element.ClassName is { } names
        && (names.Contains("material-icons", StringComparison.Ordinal) || names.Contains("material-symbols", StringComparison.Ordinal));

    /// <summary>The labels (aria-label, alt or title) of the icons inside an element, or else the element's own label.</summary>
    public static IEnumerable<string> Labels(IElement element, PageTree tree)
    {
        tree.CheckTime();
        List<string> inner =
            element.LocalName == "svg"
                ? []
                : [.. element.Children.Where(static one => !Boilerplate.IsHidden(one)).SelectMany(one => Labels(one, tree))];
        string?[] own =
        [
            element.GetAttribute("aria-label"),
            element.GetAttribute("alt"),
            element.LocalName == "svg" ? element.Children.FirstOrDefault(static one => one.LocalName == "title")?.TextContent : null,
            element.GetAttribute("title"),
        ];
        return inner.Count > 0 ? inner : own.OfType<string>().Where(static one => !string.IsNullOrWhiteSpace(one)).Take(1);
    }
}
