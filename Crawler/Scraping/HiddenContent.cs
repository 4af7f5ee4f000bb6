using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Reveals content that is in the HTML, but that only a script would show. This changes the document, so its tree must be numbered again.
/// </summary>
internal static class HiddenContent
{
    /// <summary>The longest text of a noscript element, in characters, that counts as a mere request to enable scripts.</summary>
    private const int NoticeCharactersMax = 400;

    /// <summary>Whether a page can have parts for <see cref="PlaceStreamed"/>.</summary>
    public static bool MayBeStreamed(ReadOnlySpan<char> html) => html.Contains("<template id=", StringComparison.Ordinal);

    /// <summary>
    /// Does what the scripts of React's streaming do: the hidden element S:1 takes the place of the template B:1 with its placeholder, or
    /// of the template P:1. Returns whether the page has any.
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

    /// <summary>Shows the hidden elements and those for browsers without scripts. Returns whether the page has any with text.</summary>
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

    /// <summary>A placeholder ends at the comment /$. It can have further pairs of such comments in it.</summary>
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
