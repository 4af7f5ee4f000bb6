namespace Wetware.Crawler.Fetch;

/// <summary>One GET request.</summary>
/// <param name="Url">The URL.</param>
public sealed record FetchRequest(CanonicalUrl Url)
{
    /// <summary>Whether the response is read as a robots.txt: of any type, and up to the limit of such files.</summary>
    public bool IsRobots { get; init; }

    /// <summary>The validators of an earlier result. If they are about this URL, the request is conditional.</summary>
    public string Validators { get; init; } = "";

    /// <summary>The cookies of a redirect that another fetcher may have received; empty for those of this fetcher.</summary>
    public string Cookies { get; init; } = "";
}
