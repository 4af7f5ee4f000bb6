using Wetware.Core;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Pages;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>Finds the links of a response, and what it asks of crawlers: in its headers, and in HTML, sitemaps, feeds and CSS.</summary>
internal static class PageReader
{
    /// <summary>
    /// Reads the links and robots directives in the last response of a visit. The cost is linear in the size of the body.
    /// </summary>
    public static PageLinks Read(Visit visit, FetchSettings settings)
    {
        ArgumentNullException.ThrowIfNull(visit);
        ArgumentNullException.ThrowIfNull(settings);
        return Read(visit.FinalUrl, visit, settings, isSitemap: false);
    }

    /// <summary>
    /// Reads the links and robots directives of a visit whose first request was for <c>asked</c>. If the crawl uses sitemaps, a request for
    /// /robots.txt is read as a robots.txt, wherever its redirects lead.
    /// </summary>
    internal static PageLinks Read(CanonicalUrl asked, Visit visit, FetchSettings settings, bool isSitemap)
    {
        var isRobots = settings.Sitemaps && asked.PathAndQuery is "/robots.txt";
        // The crawl's limits on the kinds and the number of a page's links do not apply to sitemaps.
        var page = new PageDraft(
            visit.FinalUrl,
            isRobots || isSitemap ? settings with { Follow = settings.Follow | LinkKinds.Pages, LinksMax = Limits.LinksMax } : settings
        );
        if (isRobots)
        {
            // A 304 yields no links: a recrawl starts with all URLs of the earlier crawl, which include the sitemaps of an unchanged
            // robots.txt.
            page.ListsSitemaps = true;
            foreach (var sitemap in visit.Status == 304 ? [] : RobotsParser.Sitemaps(visit.Body.Span))
            {
                page.Add(LinkKinds.Pages, sitemap);
            }

            return page.Finish();
        }

        if (isSitemap)
        {
            var defect = visit.IsPage ? ReadSitemap(visit, page) : null;
            return page.Finish() with { Defect = defect };
        }

        foreach (var directives in visit.Headers.All("X-Robots-Tag"))
        {
            page.Obey(directives);
        }

        if (!visit.IsPage)
        {
            return page.Finish();
        }

        ReadHeaders(visit.Headers, page);
        var isWhole = ReadBody(visit, page);
        page.Language ??= visit.Headers["Content-Language"];
        return page.Finish() with { Defect = isWhole ? null : "the sitemap or feed breaks off; only its start was read" };
    }

    /// <summary>Reads the Refresh header and the Link header (RFC 8288). The body's base URL and encoding do not apply to them.</summary>
    private static void ReadHeaders(ResponseHeaders headers, PageDraft page)
    {
        Invariant.Check(page.Encoding is null);
        var refresh = headers["Refresh"];
        page.AddRefresh(refresh, MetaRefresh.Target(refresh) is { } next ? Percent.EncodeOctets(next) : null);
        var links = headers.Joined("Link").AsSpan();
        while (links.IndexOf('<') is >= 0 and var start && links[start..].IndexOf('>') is > 0 and var length)
        {
            var reference = Percent.EncodeOctets(links.Slice(start + 1, length - 1).ToString());
            links = links[(start + length + 1)..];
            page.AddRelated(HeaderText.Parameter(HeaderText.Next(ref links, ','), "rel"), reference);
        }
    }

    /// <summary>
    /// Reads a sitemap by its content, whatever its content type. Returns why it is unreadable or incomplete; null if it was read
    /// completely.
    /// </summary>
    private static string? ReadSitemap(Visit visit, PageDraft page)
    {
        page.Encoding = Charset.Detect(visit.Body.Span, ContentType.CharsetOf(visit.ContentType), isHtml: false);
        using var memory = new PooledText(visit.Body.Length);
        var text = WholeLinks(page.Encoding.Decode(visit.Body.Span, memory.Room), visit.IsCut);
        var isRead = ListLinks.TryReadXml(text, page, Limits.SitemapPreambleTagsMax, out var isComplete);
        return !isRead && !ListLinks.ReadText(text, page) ? "not a sitemap: it is neither XML with a list of URLs, nor lines of URLs"
            : visit.Body.Length >= Limits.SitemapBytesMax && visit.IsCut ? "the sitemap is larger than 50 MiB; only its start was read"
            : visit.IsCut || (isRead && !isComplete) ? "the sitemap breaks off; only its start was read"
            : null;
    }

    /// <summary>If a body is truncated, drops the text after its last tag or line, so that half a URL is not taken for a link.</summary>
    private static ReadOnlySpan<char> WholeLinks(ReadOnlySpan<char> text, bool isCut) =>
        isCut ? text[..(text.LastIndexOfAny('>', '\n') + 1)] : text;

    /// <summary>
    /// Reads the links of a body. Returns false for a sitemap or feed that lacks its end although the response is complete.
    /// </summary>
    private static bool ReadBody(Visit visit, PageDraft page)
    {
        var type = visit.MediaType;
        if (type is not ("text/html" or "text/plain" or "text/css") && !ContentType.IsXml(type))
        {
            return true;
        }

        page.Encoding = Charset.Detect(visit.Body.Span, ContentType.CharsetOf(visit.ContentType), type == "text/html");
        using var memory = new PooledText(visit.Body.Length);
        var text = WholeLinks(page.Encoding.Decode(visit.Body.Span, memory.Room), visit.IsCut);

        // Detect sitemaps and feeds by their content, because many servers send them with a wrong content type.
        if (
            ListLinks.TryReadXml(
                text,
                page,
                type is "text/xml" or "application/xml" ? Limits.SitemapPreambleTagsMax : 0,
                out var isComplete
            )
        )
        {
            return isComplete || visit.IsCut;
        }

        if (type == "text/plain")
        {
            _ = ListLinks.ReadText(text, page);
        }
        else if (type == "text/css")
        {
            StyleLinks.Read(text, page);
        }
        else if (ContentType.IsHtml(type) || type == "image/svg+xml" || text.IndexOf("http://www.w3.org/1999/xhtml") >= 0)
        {
            HtmlLinks.Read(text, type == "text/html" ? Markup.Html : Markup.Xml, page);
        }

        return true;
    }
}
