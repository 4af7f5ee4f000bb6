using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Reveals content that is in the HTML, but that only a script would show. This changes the document, so its PageTree, which indexes the
/// elements, must be rebuilt.
/// </summary>
internal static class HiddenContent
{
    /// <summary>The longest text of a noscript element, in characters, that can count as a mere notice to enable scripts.</summary>
    private const int NoticeCharactersMax = 400;

    /// <summary>A quick test of whether a page might use React's streamed rendering, and so need <see cref="PlaceStreamed"/>.</summary>
    public static bool MayBeStreamed(ReadOnlySpan<char> html) => html.Contains("<template id=", StringComparison.Ordinal);

    /// <summary>
    /// Does what the scripts of React's streamed rendering would do. The hidden element with the id S:1 replaces the template B:1 and its
    /// placeholder, or the template P:1. Returns whether the page was changed.
    /// </summary>
    public static bool PlaceStreamed(PageTree tree)
    {
        var places = new Dictionary<string, IElement>(StringComparer.Ordinal);
        foreach (var template in tree.Named("template"))
        {
            if (template.Id?.Split(':') is [[.. var prefix, 'B' or 'P'], var number])
            {
                places[$"{prefix}S:{number}"] = template;
            }
        }

        var isChanged = false;
        for (var i = 0; i < tree.Count && places.Count > 0; i++)
        {
            tree.CheckTime();
            var part = tree[i].Element;
            if (part.Id is { } id && places.Remove(id, out var place) && place.Parent is { } parent && !part.Contains(place))
            {
                RemovePlaceholder(place);
                part.RemoveAttribute("hidden");
                Array.ForEach([.. part.ChildNodes], child => parent.InsertBefore(child, place));
                isChanged = true;
            }
        }

        return isChanged;
    }

    /// <summary>Unhides the hidden elements and the noscript elements that have text. Returns whether the page was changed.</summary>
    public static bool Reveal(PageTree tree)
    {
        var isChanged = false;
        for (var i = tree.Count - 1; i > 0; i--)
        {
            tree.CheckTime();
            var element = tree[i].Element;
            if (tree[i].FirstText == tree[i].TextEnd)
            {
                continue;
            }

            if (element.LocalName == "noscript" && !IsNotice(element))
            {
                var block = element.Owner!.CreateElement("div");
                Array.ForEach([.. element.ChildNodes], child => block.AppendChild(child));
                element.Replace(block);
                isChanged = true;
            }
            else if (Boilerplate.IsHidden(element) && !Boilerplate.IsSuspect(element))
            {
                element.RemoveAttribute("hidden");
                element.RemoveAttribute("style");
                isChanged = true;
            }
        }

        return isChanged;
    }

    private static bool IsNotice(IElement element) =>
        element.TextContent.Trim() is { Length: <= NoticeCharactersMax } text
        && text.Contains("script", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Removes React's placeholder after a template. It extends from the HTML comment "$?" to the matching comment "/$", and can contain
    /// nested pairs.
    /// </summary>
    private static void RemovePlaceholder(IElement place)
    {
        if (place.PreviousSibling is not IComment { Data: "$?" })
        {
            return;
        }

        var (depth, nodes) = (1, new List<INode>());
        foreach (var node in place.Parent!.ChildNodes.SkipWhile(one => one != place).Skip(1))
        {
            depth += node is IComment { Data: ['$', ..] } ? 1 : 0;
            depth -= node is IComment { Data: "/$" } ? 1 : 0;
            if (depth == 0)
            {
                nodes.ForEach(static one => one.RemoveFromParent());
                return;
            }

            nodes.Add(node);
        }
    }
}
