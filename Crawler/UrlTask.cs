namespace Wetware.Crawler;

/// <summary>A message of the frontier: a URL to fetch.</summary>
/// <param name="Url">The URL.</param>
/// <param name="Depth">The number of links between a seed and this URL.</param>
/// <param name="Referrer">The page that contains the link; empty for a seed.</param>
public sealed record UrlTask(CanonicalUrl Url, uint Depth, string Referrer)
{
    /// <summary>What an earlier result says about the version of the page; empty for nothing.</summary>
    public string Validators { get; init; } = "";

    /// <summary>The targets of the redirects so far.</summary>
    public IReadOnlyList<CanonicalUrl> Hops { get; init; } = [];

    /// <summary>The Cookie header for the last hop, because another node may request it.</summary>
    public string Cookies { get; init; } = "";

    /// <summary>The URL that is requested next.</summary>
    public CanonicalUrl Target => Hops.Count == 0 ? Url : Hops[^1];
}
