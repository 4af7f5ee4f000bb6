using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Joins the results of a crawl with those of a later one, which fetches some of its URLs again and follows their links.
/// Invariant: each URL and each page gets one result.
/// </summary>
internal sealed class RetrySet
{
    private readonly Dictionary<string, CrawlSeed> _done = [with(StringComparer.Ordinal)];
    private readonly HashSet<string> _pages = [with(StringComparer.Ordinal)];
    private readonly Dictionary<string, PageItem> _open = [with(StringComparer.Ordinal)];

    /// <summary>
    /// The requested and final URLs of the results that the later crawl has replaced. Each has the time of the earlier fetch, and whether
    /// that fetch got a body from this URL.
    /// </summary>
    private readonly Dictionary<string, (ulong Time, bool HasBody)> _replaced = [with(StringComparer.Ordinal)];

    /// <summary>The results whose URLs are to be fetched again.</summary>
    public IReadOnlyCollection<PageItem> Open => _open.Values;

    /// <summary>
    /// Returns the start URLs of the later crawl. If that crawl follows links, they include the finished URLs, marked as done, so that it
    /// does not fetch them again.
    /// </summary>
    public IEnumerable<CrawlSeed> Begin(CrawlRequest request)
    {
        // Forget the redirect target of a retried URL. If the target stayed known, it would be skipped, and neither URL would give a row.
        foreach (var item in _open.Values.Where(one => one.Outcome == PageOutcome.Page && !_pages.Contains(one.FinalUrl)))
        {
            _done.Remove(item.FinalUrl);
        }

        return _open.Values.Select(SeedOf).Concat(request.DepthMax > 0 || request.CheckLinks || request.PageRequisites ? _done.Values : []);
    }

    /// <summary>Whether a response belongs to a result that a later one has replaced.</summary>
    public bool IsReplaced(ArchivedResponse response) =>
        _replaced.TryGetValue(response.Url, out var old) && (response.Status >= 300 || old.HasBody) && response.FetchedAt <= old.Time;

    /// <summary>Records a result. Returns false if its URL or page already has a result, or if the URL is to be fetched again.</summary>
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

        if (_open.Remove(item.Url, out var earlier))
        {
            _replaced[earlier.Url] = (earlier.FetchedAt, false);
            _replaced[earlier.FinalUrl] = (earlier.FetchedAt, earlier.Outcome != PageOutcome.Refused);
        }

        _done[item.Url] = SeedOf(item) with { IsDone = true };
        return !isPage || _pages.Add(item.FinalUrl);
    }

    private static CrawlSeed SeedOf(PageItem item) => new(item.Url) { Depth = item.Depth, Referrer = item.Referrer };
}
