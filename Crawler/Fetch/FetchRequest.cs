namespace Wetware.Crawler.Fetch;

/// <summary>One GET request.</summary>
/// <param name="Url">The URL.</param>
public sealed record FetchRequest(CanonicalUrl Url)
{
    /// <summary>Whether the response is read as a robots.txt: of any type, and up to the limit of such files.</summary>
    public bool IsRobots { get; init; }

    /// <summary>The validators of an earlier result. If they are about this URL, the request is conditional.</summary>
    public string Validators { get; init; } = "";

    /// <summary>The Cookie header; empty for none.</summary>
    public string Cookies { get; init; } = "";

    /// <summary>Whether a robots.txt or an index lists the URL as a sitemap. Then its name and its type do not matter.</summary>
    internal bool IsSitemap { get; init; }

    /// <summary>Whether only the status matters, so that the body is not read.</summary>
    internal bool SkipsBody { get; init; }

    /// <summary>Whether the host has a delay. Then the request is not sent again if its connection turns out to be closed.</summary>
    internal bool IsPaced { get; init; }

    /// <summary>Whether telemetry counts the request.</summary>
    internal bool IsWatched { get; init; } = true;

    /// <summary>Pays for the memory of the body; null for no limit.</summary>
    internal BodyPermit? Permit { get; init; }

    /// <summary>What the sites have set or deleted, which takes the place of given cookies; null for nothing.</summary>
    internal CookieJar? Jar { get; init; }
}
