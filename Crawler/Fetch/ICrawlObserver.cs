using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Receives the events of a crawl's worker, which fetches URLs. Any thread may call the methods. They must return quickly and must not
/// throw.
/// </summary>
internal interface ICrawlObserver
{
    /// <summary>A URL is done, and its result is stored.</summary>
    void Completed(PageItem item);

    /// <summary>A request failed for a reason that may be temporary, and will be repeated.</summary>
    void Retried();

    /// <summary>A worker's lease (its temporary hold on a URL) expired before the visit was done. Another worker visits the URL.</summary>
    void LeaseLost();

    /// <summary>A command to the cluster's replicated queues failed or got no answer.</summary>
    void QueueUnavailable(string reason);

    /// <summary>
    /// A queue or the cluster has reached a limit, so that a URL's result or links were not stored. The URL is visited again.
    /// </summary>
    void QueueFull();

    /// <summary>
    /// Reports that the worker waits because disks or memory are so full that the cluster cannot even store that the crawl is paused. The
    /// reason is null when the worker continues.
    /// </summary>
    void Stalled(string? reason);
}
