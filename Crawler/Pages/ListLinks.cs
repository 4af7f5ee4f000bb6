using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>Reads documents that list pages: sitemaps and their indexes (sitemaps.org), RSS, and Atom (RFC 4287).</summary>
internal static class ListLinks
{
    /// <summary>White space, and byte order marks that scripts have left in their output.</summary>
    private const string Blank = " \t\r\n\f\uFEFF";

    /// <summary>Reads XML if its root is that of a sitemap or feed. Returns whether it is.</summary>
    /// <param name="xml">The text.</param>
    /// <param name="page">Receives the links.</param>
    /// <param name="preambleMax">
    /// The most tags that may precede the root, such as those in warnings that a server's script has printed.
    /// </param>
    /// <param name="isComplete">Whether the root element is closed, so that the document is not truncated.</param>
    public static bool TryReadXml(ReadOnlySpan<char> xml, PageDraft page, int preambleMax, out bool isComplete)
    {
        // Drop the text after the last tag, so that half a URL in a truncated document is not taken for a link.
        xml = preambleMax > 0 ? xml[..(xml.LastIndexOf('>') + 1)] : xml;
        var scanner = new HtmlScanner(preambleMax > 0 || xml.TrimStart(Blank) is ['<', ..] ? xml : [], Markup.Xml);
        isComplete = false;
        do
        {
            if (preambleMax-- < 0 || !scanner.MoveNext())
            {
                return false;
            }
        } while (LocalName(scanner.Tag.Name) is not ("urlset" or "sitemapindex" or "rss" or "feed" or "RDF"));

        var prefix = PrefixOf(scanner.Tag.Name);
        isComplete = scanner.Tag.ClosesItself || xml.LastIndexOf($"</{scanner.Tag.Name}") >= 0;
        page.ListsSitemaps = LocalName(scanner.Tag.Name) is "sitemapindex";
        var root = page.Base = page.Resolve(scanner.Tag["xml:base"]) ?? page.Base;
        var isSitemap = LocalName(scanner.Tag.Name) is "urlset" or "sitemapindex";
        while (scanner.MoveNext())
        {
            // The entries of a sitemap can have a different namespace prefix from its root.
            prefix = isSitemap && LocalName(scanner.Tag.Name) is "url" or "sitemap" ? PrefixOf(scanner.Tag.Name) : prefix;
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

    /// <summary>
    /// Reads the links of a plain-text sitemap, and returns whether the text is one. It is one if most lines, not counting comments and
    /// blank lines, are absolute URLs.
    /// </summary>
    public static bool ReadText(ReadOnlySpan<char> text, PageDraft page)
    {
        var majority = 0;
        foreach (var line in text.EnumerateLines())
        {
            majority +=
                IsUrl(line.Trim(Blank)) ? 1
                : line.Trim(Blank) is [] or ['#', ..] ? 0
                : -1;
        }

        foreach (var line in (majority > 0 ? text : []).EnumerateLines())
        {
            // Cut the line at the first tab. The URL parser removes tabs, so it would append the next column to the URL.
            var url = HtmlText.Before(line.Trim(Blank), "\t<");
            page.Add(LinkKinds.Pages, IsUrl(url) ? url.ToString() : null);
        }

        return majority > 0;
    }

    private static ReadOnlySpan<char> PrefixOf(ReadOnlySpan<char> name) => name[..(name.IndexOf(':') + 1)];

    private static ReadOnlySpan<char> LocalName(ReadOnlySpan<char> name) => name[(name.IndexOf(':') + 1)..];

    private static bool IsUrl(ReadOnlySpan<char> line) =>
        line.StartsWith("http://", StringComparison.OrdinalIgnoreCase) || line.StartsWith("https://", StringComparison.OrdinalIgnoreCase);

    private static void ReadElement(ReadOnlySpan<char> name, in HtmlScanner scanner, PageDraft page)
    {
        var tag = scanner.Tag;
        switch (LocalName(name))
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
