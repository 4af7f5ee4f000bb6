namespace Wetware.Crawler;

/// <summary>A URL to fetch, as a message of the frontier (the crawl's replicated URL queue).</summary>
/// <param name="Url">The URL.</param>
/// <param name="Depth">The number of links between a start URL and this URL.</param>
/// <param name="Referrer">The page that contains the link; empty for a start URL.</param>
public sealed record UrlTask(CanonicalUrl Url, uint Depth, string Referrer)
{
    /// <summary>The cache validators of an earlier result for the page; empty for none.</summary>
    public string Validators { get; init; } = "";

    /// <summary>The targets of the redirects so far.</summary>
    public IReadOnlyList<CanonicalUrl> Hops { get; init; } = [];

    /// <summary>
    /// The redirects of the robots.txt for <see cref="Target"/> so far. Not empty only while the last one waits for its turn at another
    /// host.
    /// </summary>
    internal IReadOnlyList<CanonicalUrl> RobotsHops { get; init; } = [];

    /// <summary>
    /// Whether another task stores the result for <see cref="Target"/>, so that it is requested only to see where it leads.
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

    /// <summary>Whether the URL must be a sitemap: a robots.txt or an index lists it, or it is a start URL with such a name.</summary>
    internal bool IsSitemap => Depth == 0 && (Referrer.Length > 0 || SitemapLinks.HasNameOfSitemap(Url));

    /// <summary>The URL whose host gets the next request.</summary>
    internal CanonicalUrl Next => RobotsHops.Count == 0 ? Target : RobotsHops[^1];

    /// <summary>The page that is requested next.</summary>
    public CanonicalUrl Target => Hops.Count == 0 ? Url : Hops[^1];
}
