namespace Wetware.Crawler.Fetch;

/// <summary>One GET request.</summary>
/// <param name="Url">The URL.</param>
internal sealed record FetchRequest(CanonicalUrl Url)
{
    /// <summary>
    /// Whether the response is read as a robots.txt: whatever its content type, and up to the size limit for robots.txt files.
    /// </summary>
    public bool IsRobots { get; init; }

    /// <summary>
    /// The cache validators (ETag and Last-Modified) from an earlier crawl's result; empty for none. If they belong to this URL, the
    /// request is conditional.
    /// </summary>
    public string Validators { get; init; } = "";

    /// <summary>The Cookie header; empty for none.</summary>
    public string Cookies { get; init; } = "";

    /// <summary>
    /// Whether a robots.txt or a sitemap index lists the URL as a sitemap. If so, it is read as a sitemap, whatever its name and content
    /// type.
    /// </summary>
    internal bool IsSitemap { get; init; }

    /// <summary>Whether only the status matters, so that the body is not read.</summary>
    internal bool SkipsBody { get; init; }

    /// <summary>
    /// Whether the host has a crawl delay. If so, the request is not resent at once when its reused connection turns out to be closed.
    /// </summary>
    internal bool IsPaced { get; init; }

    /// <summary>Whether telemetry counts the request.</summary>
    internal bool IsWatched { get; init; } = true;

    /// <summary>The permit that is charged for the body's memory; null for no limit.</summary>
    internal BodyPermit? Permit { get; init; }

    /// <summary>The cookies that sites have set or deleted, which override those that the user gave; null for none.</summary>
    internal CookieJar? Jar { get; init; }
}
