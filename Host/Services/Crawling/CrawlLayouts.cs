using System.Collections.Concurrent;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Knows whether the crawls for which this node fetches have the same lanes for a host. One that has stopped counts as long as its last
/// delay can last. Safe for concurrent use.
/// </summary>
internal sealed class CrawlLayouts(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, Layout> _crawls = new();

    public void Begin(ulong id, CrawlRequest request) => _crawls[id] = new(request.ByDomain, request.Partitions, Stopped: null);

    public void Stop(ulong id) => _crawls[id] = _crawls[id] with { Stopped = time.GetTimestamp() };

    /// <summary>Whether another crawl has other lanes. Forgets those that have stopped long ago.</summary>
    public bool HasOther(CrawlRequest request)
    {
        foreach (var crawl in _crawls)
        {
            if (crawl.Value.Stopped is { } at && time.GetElapsedTime(at).TotalMilliseconds > CrawlLimits.SharedDelayMillisecondsMax)
            {
                _crawls.TryRemove(crawl);
            }
            else if (crawl.Value.ByDomain != request.ByDomain || crawl.Value.Partitions != request.Partitions)
            {
                return true;
            }
        }

        return false;
    }

    private sealed record Layout(bool ByDomain, uint Partitions, long? Stopped);
}
