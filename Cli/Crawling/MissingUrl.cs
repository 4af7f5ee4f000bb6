using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>A line of the list of URLs that are missing from a crawl's output, or are incomplete in it.</summary>
internal sealed record MissingUrl(string Url, int Status, MissingKind Kind, string Reason, string Referrer)
{
    public MissingUrl(PageItem item, MissingKind kind, string reason)
        : this(item.Url, item.Status, kind, reason, item.Referrer)
    {
        Links = LinksOf(item);
        Title = item.Title;
    }

    public long Links { get; }

    public string Title { get; } = "";

    public bool IsLost => Kind >= MissingKind.Outage;

    /// <summary>The number of a page's links into its site, whether the crawl follows them or not.</summary>
    public static long LinksOf(PageItem item) => (long)item.Links + item.Skipped.Filtered + item.Skipped.TooDeep + item.Skipped.NoFollow;
}
