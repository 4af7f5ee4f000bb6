namespace Wetware.Crawler;

/// <summary>A URL to fetch, as a message of the frontier (the crawl's replicated URL queue).</summary>
/// <param name="Url">The URL.</param>
/// <param name="Depth">The number of links between a start URL and this URL.</param>
/// <param name="Referrer">The page that contains the link; empty for a start URL.</param>
internal sealed record UrlTask(CanonicalUrl Url, uint Depth, string Referrer)
{
    /// <summary>The cache validators (ETag and Last-Modified) from an earlier crawl's result for the page; empty for none.</summary>
    public string Validators { get; init; } = "";

    /// <summary>The targets of the redirects so far.</summary>
    public IReadOnlyList<CanonicalUrl> Hops { get; init; } = [];

    /// <summary>
    /// The redirect targets so far of the request for the robots.txt of <see cref="Target"/>. The list is empty unless the task is queued
    /// to request the last of them, when the rate limit of that URL's host allows it.
    /// </summary>
    internal IReadOnlyList<CanonicalUrl> RobotsHops { get; init; } = [];

    /// <summary>
    /// Whether another task stores the result for <see cref="Target"/>, so that this task requests it only to see where it redirects, or to
    /// read its links again.
    /// </summary>
    internal bool IsProbe { get; init; }

    /// <summary>Whether one of the redirects so far was temporary.</summary>
    internal bool IsRedirectTemporary { get; init; }

    /// <summary>
    /// Whether an earlier crawl has the URL's result. It is in the frontier only so that links to it count as known, and is not fetched.
    /// </summary>
    internal bool IsDone { get; init; }

    /// <summary>
    /// The nesting level of a robots.txt or sitemap task: 1 for a robots.txt, and one more for each sitemap on the way. 0 for a page. Only
    /// pages count against the page budgets.
    /// </summary>
    internal byte SitemapLevel { get; init; }

    /// <summary>
    /// Whether the URL must be a sitemap: a robots.txt or a sitemap index lists it, or it is a start URL with a name such as sitemap.xml.
    /// </summary>
    internal bool IsSitemap => Depth == 0 && (Referrer.Length > 0 || SitemapLinks.HasNameOfSitemap(Url));

    /// <summary>The URL whose host gets the next request.</summary>
    internal CanonicalUrl Next => RobotsHops.Count == 0 ? Target : RobotsHops[^1];

    /// <summary>The page that is requested next.</summary>
    public CanonicalUrl Target => Hops.Count == 0 ? Url : Hops[^1];
}
