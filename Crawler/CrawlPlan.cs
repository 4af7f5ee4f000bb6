using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The settings that all workers of a crawl share.</summary>
/// <param name="Urls">The queue of URLs to fetch. It deduplicates by canonical URL. Its limit of accepted messages is the crawl's page
/// limit.</param>
/// <param name="Results">The queue of results. It deduplicates by canonical URL, so a page that two workers fetched has one result.</param>
/// <param name="Scope">Which URLs may be fetched.</param>
/// <param name="Retry">Which failures are retried.</param>
/// <param name="Fetch">How each page is fetched and read.</param>
public sealed record CrawlPlan(QueueId Urls, QueueId Results, CrawlScope Scope, RetryPolicy Retry, FetchSettings Fetch)
{
    /// <summary>The options of a crawl's URL queue.</summary>
    /// <param name="pagesMax">The largest number of distinct URLs to fetch; 0 for no limit. Later URLs are rejected.</param>
    /// <param name="leasesMax">Leases of a URL that may end without a result because their workers died. After that, the URL is a dead
    /// letter.</param>
    public static QueueOptions UrlQueue(ulong pagesMax = 0, uint leasesMax = 20) =>
        new(Dedupe: true, AcceptedMax: pagesMax, AttemptsMax: leasesMax);

    /// <summary>The options of a crawl's results queue.</summary>
    public static QueueOptions ResultsQueue => new(Dedupe: true);
}
