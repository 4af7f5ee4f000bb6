namespace Wetware.Crawler.Fetch;

/// <summary>The purpose of a request. It determines how much of the body is read.</summary>
public enum FetchPurpose
{
    /// <summary>A page: the body up to its limit, if its type is one that the crawl reads.</summary>
    Page = 0,

    /// <summary>A robots.txt: of any type, truncated at its limit.</summary>
    Robots = 1,
}
