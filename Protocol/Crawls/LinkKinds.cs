namespace Wetware.Protocol.Crawls;

/// <summary>The kinds of links that a crawl can follow.</summary>
[Flags]
public enum LinkKinds
{
    /// <summary>No links: only the start pages are fetched.</summary>
    None = 0,

    /// <summary>Anchors, frames, refreshes, rel=canonical, next and prev, and the entries of sitemaps and feeds.</summary>
    Pages = 1,

    /// <summary>The translations, feeds and sitemaps that a page announces.</summary>
    Alternates = 2,

    /// <summary>What a page loads: images with their srcset, media, scripts, style sheets and their files.</summary>
    Assets = 4,

    /// <summary>GET forms, submitted with their default values.</summary>
    Forms = 8,
}
