namespace Wetware.Protocol.Crawls;

/// <summary>The result for one URL: a message of the results queue, with the URL as its key.</summary>
public sealed record PageItem
{
    /// <summary>The requested URL in canonical form.</summary>
    public required string Url { get; init; }

    /// <summary>The URL after redirects.</summary>
    public required string FinalUrl { get; init; }

    /// <summary>The outcome.</summary>
    public PageOutcome Outcome { get; init; }

    /// <summary>The status of the last response; 0 if there was no response.</summary>
    public int Status { get; init; }

    /// <summary>The number of links between a seed and this URL.</summary>
    public uint Depth { get; init; }

    /// <summary>The number of redirects that were followed.</summary>
    public int Redirects { get; init; }

    /// <summary>Whether one of the redirects was temporary, so the URL has not moved for good.</summary>
    public bool IsRedirectTemporary { get; init; }

    /// <summary>Whether no page links to the URL, and the crawl has only tried the usual place of a robots.txt or a sitemap.</summary>
    public bool IsGuess { get; init; }

    /// <summary>The number of attempts, including this one.</summary>
    public uint Attempts { get; init; }

    /// <summary>The page's title, or empty.</summary>
    public string Title { get; init; } = "";

    /// <summary>The media type, or empty.</summary>
    public string ContentType { get; init; } = "";

    /// <summary>The length of the decompressed body in bytes.</summary>
    public ulong Length { get; init; }

    /// <summary>The SHA-256 of the decompressed body; empty unless the fetch succeeded with a 2xx status.</summary>
    public ReadOnlyMemory<byte> ContentHash { get; init; }

    /// <summary>The number of distinct links in scope.</summary>
    public uint Links { get; init; }

    /// <summary>The start of the fetch in Unix milliseconds, by the worker's clock.</summary>
    public ulong FetchedAt { get; init; }

    /// <summary>The duration of the fetch in milliseconds.</summary>
    public uint ElapsedMilliseconds { get; init; }

    /// <summary>Why there is no page; empty if there is one.</summary>
    public string Error { get; init; } = "";

    /// <summary>The page that contains the link; empty for a seed.</summary>
    public string Referrer { get; init; } = "";

    /// <summary>Whether the page asks not to be indexed.</summary>
    public bool NoIndex { get; init; }

    /// <summary>The item that the crawl's program extracted; empty if there is no program or no item.</summary>
    public string Extracted { get; init; } = "";

    /// <summary>Why extraction or the crawl's program failed on the page; empty if it did not.</summary>
    public string ExtractError { get; init; } = "";

    /// <summary>Whether the page asks crawlers not to follow its links.</summary>
    public bool NoFollow { get; init; }

    /// <summary>Whether the page asks not to be archived.</summary>
    public bool NoArchive { get; init; }

    /// <summary>Whether the body exceeded a limit. Then length, hash and links are those of the part that was read.</summary>
    public bool IsBodyCut { get; init; }

    /// <summary>The number of links that were dropped because the page exceeded a limit.</summary>
    public uint LinksCut { get; init; }

    /// <summary>The URL that the page names as its canonical one, or empty.</summary>
    public string Canonical { get; init; } = "";

    /// <summary>The language that the page declares, in lower case, or empty.</summary>
    public string Language { get; init; } = "";

    /// <summary>The encoding in which the page was read, or empty.</summary>
    public string Charset { get; init; } = "";

    /// <summary>The ETag header, or empty.</summary>
    public string ETag { get; init; } = "";

    /// <summary>The Last-Modified header, or empty.</summary>
    public string LastModified { get; init; } = "";

    /// <summary>For an unchanged page, when its body was last fetched, in Unix milliseconds; otherwise 0.</summary>
    public ulong UnchangedSince { get; init; }

    /// <summary>The JSON objects that the selectors or the page handler of the crawl made of the page.</summary>
    public IReadOnlyList<string> Items { get; init; } = [];

    /// <summary>In a link check, the URLs to which the page links.</summary>
    public IReadOnlyList<string> Targets { get; init; } = [];

    /// <summary>In a check of fragments, the links of the page that have a fragment.</summary>
    public IReadOnlyList<string> FragmentTargets { get; init; } = [];

    /// <summary>In a check of fragments, the ids and named anchors of the page; null if it is not HTML, or has too many.</summary>
    public IReadOnlyList<string>? Anchors { get; init; }

    /// <summary>The links that were not followed, by reason.</summary>
    public SkippedLinks Skipped { get; init; }

    /// <summary>Returns a start URL for a later crawl, which then asks the server whether this page has changed.</summary>
    public CrawlSeed ToSeed()
    {
        // Request conditionally only if the page was read whole and has no robots directives, which a 304 would not repeat.
        var isWhole =
            Outcome is PageOutcome.Page or PageOutcome.Unchanged && !IsBodyCut && LinksCut == 0 && !(NoIndex || NoFollow || NoArchive);
        var version = new PageVersion(ETag, LastModified, UnchangedSince > 0 ? UnchangedSince : FetchedAt);
        return new CrawlSeed(Url)
        {
            Depth = Depth,
            Referrer = Referrer,
            Validators = isWhole ? version.Format(FinalUrl) : "",
        };
    }
}
