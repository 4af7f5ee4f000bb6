using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>The links of a page, and what the page asks of crawlers.</summary>
/// <param name="Links">Distinct URLs in the order of the page; empty if the page forbids following its links.</param>
/// <param name="Title">The text of the first title element, with white space collapsed; empty if there is no title.</param>
/// <param name="NoIndex">Whether the page asks not to be indexed.</param>
/// <param name="NoFollow">Whether the page asks crawlers not to follow its links.</param>
internal sealed record PageLinks(IReadOnlyList<CanonicalUrl> Links, string Title, bool NoIndex, bool NoFollow)
{
    /// <summary>A page without links, title or robots directives.</summary>
    public static PageLinks None { get; } = new([], "", false, false);

    /// <summary>Whether the page asks not to be archived.</summary>
    public bool NoArchive { get; init; }

    /// <summary>The number of links that were dropped because the page exceeded a limit.</summary>
    public int LinksCut { get; init; }

    /// <summary>The URL that the page names as its canonical one, or empty.</summary>
    public string Canonical { get; init; } = "";

    /// <summary>The language that the page declares, in lower case, or empty.</summary>
    public string Language { get; init; } = "";

    /// <summary>The encoding in which the page was read, or empty.</summary>
    public string Charset { get; init; } = "";

    /// <summary>The target of a meta refresh or Refresh header whose delay is at most ten seconds; null for none.</summary>
    internal CanonicalUrl? Refresh { get; init; }

    /// <summary>The links to assets that a browser loads with the page, such as images and style sheets; null for none.</summary>
    internal IReadOnlySet<CanonicalUrl>? Assets { get; init; }

    /// <summary>Whether the links are sitemaps: those of a robots.txt or of a sitemap index.</summary>
    internal bool ListsSitemaps { get; init; }

    /// <summary>The number of links that were removed from Links because they are sitemaps.</summary>
    internal int Sitemaps { get; init; }

    /// <summary>The numbers of links that were left out, by reason.</summary>
    internal SkippedLinks Skipped { get; init; }

    /// <inheritdoc cref="PageItem.IsGuess"/>
    internal bool IsGuess { get; init; }

    /// <summary>Why a sitemap could not be read completely; null if it could, or if the page is not a sitemap.</summary>
    internal string? Defect { get; init; }

    /// <inheritdoc cref="PageItem.Anchors"/>
    internal IReadOnlyList<string>? Anchors { get; init; }

    /// <inheritdoc cref="PageItem.FragmentTargets"/>
    internal IReadOnlyList<string> FragmentTargets { get; init; } = [];
}
