namespace Wetware.Protocol.Crawls;

/// <summary>A start URL of a crawl. Its host is in scope.</summary>
/// <param name="Url">An http or https URL.</param>
public sealed record CrawlSeed(string Url)
{
    /// <summary>
    /// The most start URLs in one call, so that even the longest URLs fit into one command. Clients send longer lists in parts.
    /// </summary>
    internal const int BatchMax = 256;

    /// <summary>The depth at which this URL starts, as if that many links had been followed to reach it.</summary>
    public uint Depth { get; init; }

    /// <summary>
    /// The validators (ETag and Last-Modified) from an earlier result for the page, for a conditional request; empty for none.
    /// </summary>
    public string Validators { get; init; } = "";

    /// <summary>
    /// The page on which an earlier crawl found it; empty for none. If it is set, the crawl's URL patterns and depth limit apply to this
    /// URL, as they do to a link.
    /// </summary>
    public string Referrer { get; init; } = "";

    /// <summary>
    /// Whether the caller already has the result for this URL from an earlier crawl. The URL then counts as known, and is not fetched.
    /// </summary>
    public bool IsDone { get; init; }
}
