using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>Reads documents that list pages: sitemaps and their indexes (sitemaps.org), RSS, and Atom (RFC 4287).</summary>
internal static class ListLinks
{
    /// <summary>Reads XML if its root is that of a sitemap or feed. Returns whether it is.</summary>
    public static bool TryReadXml(ReadOnlySpan<char> xml, PageDraft page)
    {
        var scanner = new HtmlScanner(xml.TrimStart() is ['<', ..] ? xml : [], Markup.Xml);
        if (!scanner.MoveNext())
        {
            return false;
        }

        var prefix = scanner.Tag.Name[..(scanner.Tag.Name.IndexOf(':') + 1)];
        if (scanner.Tag.Name[prefix.Length..] is not ("urlset" or "sitemapindex" or "rss" or "feed" or "RDF"))
        {
            return false;
        }

        page.ListsSitemaps = scanner.Tag.Name[prefix.Length..] is "sitemapindex";
        var root = page.Base = page.Resolve(scanner.Tag["xml:base"]) ?? page.Base;
        while (scanner.MoveNext())
        {
            var name = scanner.Tag.Name.StartsWith(prefix) ? scanner.Tag.Name[prefix.Length..] : scanner.Tag.Name;
            if (name is "entry")
            {
                page.Base = root;
                page.Base = page.Resolve(scanner.Tag["xml:base"]) ?? root;
            }

            ReadElement(name, scanner, page);
        }

        return true;
    }

    /// <summary>Reads a text if it is a sitemap: most lines besides comments are absolute URLs.</summary>
    public static void ReadText(ReadOnlySpan<char> text, PageDraft page)
    {
        var majority = 0;
        foreach (var line in text.EnumerateLines())
        {
            majority +=
                IsUrl(line) ? 1
                : line.TrimStart() is [] or ['#', ..] ? 0
                : -1;
        }

        foreach (var line in (majority > 0 ? text : []).EnumerateLines())
        {
            page.Add(LinkKinds.Pages, IsUrl(line) ? line.ToString() : null);
        }
    }

    private static bool IsUrl(ReadOnlySpan<char> line) => line.TrimStart().StartsWith("http://") || line.TrimStart().StartsWith("https://");

    private static void ReadElement(ReadOnlySpan<char> name, in HtmlScanner scanner, PageDraft page)
    {
        var tag = scanner.Tag;
        switch (name[(name.IndexOf(':') + 1)..])
        {
            case "link" when name is "link" && tag["rel"] is null or "alternate":
                page.Add(LinkKinds.Pages, tag["href"] ?? scanner.Text());
                break;
            case "link":
                page.AddRelated(tag["rel"], tag["href"]);
                break;
            case "loc" when name is "loc":
            case "guid" when !tag.Has("isPermaLink", "false") && CanonicalUrl.TryParse(scanner.Text(), out _):
                page.Add(LinkKinds.Pages, scanner.Text());
                break;
            case "loc" or "content_loc" or "thumbnail_loc":
                page.Add(LinkKinds.Assets, scanner.Text());
                break;
            case "enclosure":
                page.Add(LinkKinds.Assets, tag["url"]);
                break;
            case "title" when name is "title":
                page.Title ??= scanner.Text();
                break;
        }
    }
}
