using System.Buffers;
using System.Text.RegularExpressions;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>Reads the links, title, language and robots directives of HTML and XHTML.</summary>
internal static partial class HtmlLinks
{
    private static readonly SearchValues<string> s_base = SearchValues.Create(["<base"], StringComparison.OrdinalIgnoreCase);

    public static void Read(ReadOnlySpan<char> html, Markup markup, PageDraft page)
    {
        var prefix = markup == Markup.Xml ? PrefixOf(html) : "";
        ReadBase(new(prefix.Length > 0 || html.ContainsAny(s_base) ? html : [], markup) { Prefix = prefix }, page);
        var forms = page.Follows(LinkKinds.Forms) ? new FormLinks(page) : null;
        var scanner = new HtmlScanner(html, markup) { Prefix = prefix };
        Span<char> buffer = stackalloc char[8];
        while (scanner.MoveNext())
        {
            var name = scanner.Tag.LowerName(buffer);
            ReadElement(name, scanner, page);
            forms?.Read(name, scanner);
            if (page.Follows(LinkKinds.Assets))
            {
                ReadAssets(name, scanner, page);
            }
        }

        forms?.Submit();
    }

    /// <summary>The URL against which the references of a page are resolved.</summary>
    public static Urls.WebUrl BaseOf(ReadOnlySpan<char> html, Markup markup, CanonicalUrl url)
    {
        var page = new PageDraft(url, FetchSettings.Default);
        ReadBase(new(html.ContainsAny(s_base) ? html : [], markup), page);
        return page.Base;
    }

    /// <summary>The first namespace prefix that an XML document declares for XHTML; empty if there is none.</summary>
    private static string PrefixOf(ReadOnlySpan<char> xml)
    {
        var found = Declaration().EnumerateMatches(xml);
        return found.MoveNext() ? $"{HtmlText.Before(xml[(found.Current.Index + "xmlns:".Length)..], HtmlText.White + "=")}:" : "";
    }

    [GeneratedRegex("""xmlns:[\w.-]{1,64}\s{0,8}=\s{0,8}["']http://www\.w3\.org/1999/xhtml["']""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Declaration();

    /// <summary>
    /// Sets the page's base URL from its first base element. This needs its own pass, because the base also applies to the links before it.
    /// </summary>
    private static void ReadBase(HtmlScanner scanner, PageDraft page)
    {
        while (scanner.MoveNext())
        {
            if (scanner.Tag.Is("base") && !scanner.IsForeign && scanner.Tag["href"] is { } reference)
            {
                page.Base = page.Resolve(reference) is { Scheme: not ("data" or "javascript") } url ? url : page.Base;
                return;
            }
        }
    }

    /// <summary>
    /// Reads the links of the document in a srcdoc attribute. That document is HTML in UTF-8, and inherits the base URL of its page.
    /// </summary>
    private static void ReadFrame(string? html, PageDraft page)
    {
        if (html is null || page.Frames == Limits.FramesMax)
        {
            return;
        }

        var outer = (page.Base, page.Encoding, page.Frames);
        (page.Encoding, page.Frames) = (null, page.Frames + 1);
        Read(html, Markup.Html, page);
        (page.Base, page.Encoding, page.Frames) = outer;
    }

    private static void ReadElement(ReadOnlySpan<char> name, in HtmlScanner scanner, PageDraft page)
    {
        var tag = scanner.Tag;
        switch (name)
        {
            case "a" or "area" when page.HasLogin && Array.Exists([scanner.Label(), tag["aria-label"], tag["title"]], Login.IsSignOutLabel):
                page.AddSignOut(tag["href"]);
                break;
            case "a" or "area":
                page.Add(LinkKinds.Pages, tag["href"] ?? tag["xlink:href"], HtmlText.Relations(tag["rel"]));
                break;
            case "frame" or "iframe":
                page.Add(LinkKinds.Pages, tag["src"]);
                ReadFrame(name is "iframe" && !scanner.IsForeign ? tag["srcdoc"] : null, page);
                break;
            case "link":
                page.AddRelated(tag["rel"], tag["href"]);
                break;
            case "meta" when page.IsOurName(tag["name"].AsSpan().Trim()):
                page.Obey(tag["content"]);
                break;
            case "meta" when tag.Has("http-equiv", "refresh") && tag["content"] is { } content:
                page.AddRefresh(content, MetaRefresh.Target(content));
                break;
            case "meta" when page.Frames == 0 && tag.Has("http-equiv", "content-language"):
                page.Language ??= tag["content"];
                break;
            case "title" when page.Frames == 0 && !scanner.IsForeign:
                page.Title ??= scanner.Text();
                break;
            case "html" when page.Frames == 0:
                page.Language ??= tag["lang"] ?? tag["xml:lang"];
                break;
        }
    }

    private static List<string?> LazyReferences(HtmlTag tag)
    {
        var references = new List<string?>();
        foreach (var name in SourceSet.LazySources)
        {
            references.Add(tag[name]);
        }

        foreach (var name in SourceSet.LazySets)
        {
            references.AddRange(SourceSet.References(tag[name]));
        }

        return references;
    }

    private static void ReadAssets(ReadOnlySpan<char> name, in HtmlScanner scanner, PageDraft page)
    {
        var tag = scanner.Tag;
        StyleLinks.Read(
            name is not "style" ? tag["style"]
                : scanner.Style.IsWhiteSpace() ? scanner.Text()
                : scanner.Style,
            page
        );
        string?[] references = name switch
        {
            "img" or "source" => [tag["src"], .. SourceSet.References(tag["srcset"]), .. LazyReferences(tag)],
            "link" => [.. SourceSet.References(tag["imagesrcset"])],
            "script" or "audio" or "track" or "embed" or "input" => [tag["src"]],
            "video" => [tag["src"], tag["poster"]],
            "body" or "table" or "td" or "th" => [tag["background"]],
            "object" => [tag["data"]],
            "image" or "use" => [tag["href"] ?? tag["xlink:href"] ?? tag["src"]],
            _ => [],
        };
        foreach (var reference in references)
        {
            page.Add(LinkKinds.Assets, reference is "" ? null : reference);
        }
    }
}
