namespace Wetware.Crawler.Fetch;

/// <summary>What the robots.txt of a site means for a crawl.</summary>
/// <param name="Rules">The rules.</param>
/// <param name="Problem">Why the file is unreachable; <c>None</c> if it is not.</param>
/// <param name="FreshUntil">The time at which the file must be fetched again, in milliseconds of the cluster's replicated clock.</param>
/// <param name="Sitemaps">The URLs of the sitemaps that the file names; null if the crawl does not ask for them.</param>
internal sealed record SiteRules(RobotsRules Rules, FetchProblem Problem, ulong FreshUntil, IReadOnlySet<string>? Sitemaps)
{
    /// <summary>Whether the file names no sitemap, so that the crawl tries the conventional sitemap URL.</summary>
    public bool GuessesSitemap { get; init; }

    /// <summary>What has caused the problem, if more is known than its kind.</summary>
    public string Cause { get; init; } = "";
}
