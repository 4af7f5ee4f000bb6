namespace Wetware.Protocol.Crawls;

/// <summary>The links of a page that a crawl did not follow, by reason.</summary>
/// <param name="OutOfScope">Links to other hosts.</param>
/// <param name="Filtered">Links that a pattern or a scheme rules out.</param>
/// <param name="TooDeep">Links beyond the depth limit.</param>
/// <param name="NoFollow">Links with rel=nofollow.</param>
/// <param name="Invalid">Links that are not valid URLs, or are too long.</param>
/// <param name="Sitemaps">Sitemaps beyond the limits of their number and nesting.</param>
public readonly record struct SkippedLinks(uint OutOfScope, uint Filtered, uint TooDeep, uint NoFollow, uint Invalid, uint Sitemaps)
{
    /// <summary>Sign-out links, which would end the crawl's login at the site.</summary>
    public uint SignOut { get; init; }
}
