using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Joins the results of a crawl with those of a later one, which fetches some of its URLs again and follows their links.
/// Invariant: each URL and each page gets one result.
/// </summary>
internal sealed class RetrySet
{
    private readonly Dictionary<string, CrawlSeed> _done = new(StringComparer.Ordinal);
    private readonly HashSet<string> _pages = new(StringComparer.Ordinal);
    private readonly Dictionary<string, PageItem> _open = new(StringComparer.Ordinal);

    /// <summary>The results that wait for a better one.</summary>
    public IReadOnlyCollection<PageItem> Open => _open.Values;

    /// <summary>The start URLs of the later crawl. If it follows links, it must know those that are done.</summary>
    public IEnumerable<CrawlSeed> Seeds(CrawlRequest request) =>
        _open.Values.Select(SeedOf).Concat(request.DepthMax > 0 ? _done.Values : []);

    /// <summary>Takes a result, and returns whether it is final and new.</summary>
    public bool Take(PageItem item, bool isRetried)
    {
        var isPage = item.Outcome == PageOutcome.Page;
        if (_done.ContainsKey(item.Url))
        {
            return false;
        }

        if (isRetried)
        {
            _open[item.Url] = item;
            return false;
        }

        _open.Remove(item.Url);
        _done[item.Url] = SeedOf(item) with { IsDone = true };
        return !isPage || _pages.Add(item.FinalUrl);
    }

    private static CrawlSeed SeedOf(PageItem item) => new(item.Url) { Depth = item.Depth, Referrer = item.Referrer };
}
