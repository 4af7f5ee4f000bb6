using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>Receives a worker's events. Any thread may call it. It must return quickly and must not throw.</summary>
internal interface ICrawlObserver
{
    /// <summary>A URL is done, and its result is stored.</summary>
    void Completed(PageItem item);

    /// <summary>A request failed for a reason that may be temporary, and will be repeated.</summary>
    void Retried();

    /// <summary>A worker's lease (its temporary hold on a URL) expired before the visit was done. Another worker visits the URL.</summary>
    void LeaseLost();

    /// <summary>The queues did not answer.</summary>
    void QueueUnavailable(string reason);

    /// <summary>The cluster has no room for what a visit has found. The URL is visited again.</summary>
    void QueueFull();

    /// <summary>
    /// Reports that the worker waits because disks or memory are so full that not even a pause can be stored. The reason is null when the
    /// worker continues.
    /// </summary>
    void Stalled(string? reason);
}
