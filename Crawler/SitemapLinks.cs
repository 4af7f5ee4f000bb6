namespace Wetware.Crawler;

/// <summary>Separates links to sitemaps from links to pages, because the filters and limits for pages do not apply to sitemaps.</summary>
internal static class SitemapLinks
{
    private static readonly string[] s_extensions = [".xml", ".xml.gz", ".txt", ".txt.gz"];

    public static bool HasNameOfSitemap(CanonicalUrl url)
    {
        var path = url.PathAndQuery.Contains("sitemap", StringComparison.OrdinalIgnoreCase) ? url.Path.ToString() : "";
        return path.Length > 0 && Array.Exists(s_extensions, end => path.EndsWith(end, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Takes the sitemaps out of the links of a page.</summary>
    /// <param name="plan">The crawl.</param>
    /// <param name="task">The page.</param>
    /// <param name="page">The links that were found in the page.</param>
    /// <param name="listed">The sitemaps in the robots.txt of its site; null if the crawl does not ask for sitemaps.</param>
    public static (PageLinks Page, UrlTask[] Sitemaps) Split(CrawlPlan plan, UrlTask task, PageLinks page, IReadOnlySet<string>? listed)
    {
        var isIndex = page.ListsSitemaps && task.Depth == 0;
        if (plan.Request.DepthMax == 0 || (!isIndex && listed is null))
        {
            return (page, []);
        }

        // A page can link to a sitemap before the sitemap index has been read, so a conventional sitemap name on the same host is enough.
        var kinds = page.Links.ToLookup(url =>
            isIndex || listed!.Contains(url.Text) || (url.Authority == task.Target.Authority && HasNameOfSitemap(url))
        );
        var level = (byte)(Math.Max(task.SitemapLevel, (byte)1) + 1);
        var found = kinds[true].Select(url => new UrlTask(url, 0, task.Url.Text) { SitemapLevel = level }).ToArray();
        page = page with { Links = [.. kinds[false]], Sitemaps = found.Length };
        return level <= CrawlLimits.SitemapLevelsMax
            ? (page, found)
            : (page with { Skipped = page.Skipped with { Sitemaps = (uint)found.Length } }, []);
    }
}
