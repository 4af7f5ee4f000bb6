using System.Collections.Concurrent;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Knows whether the crawls for which this node fetches, or has fetched, have the same lanes for a host. Safe for concurrent use.
/// </summary>
internal sealed class CrawlLayouts(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, Layout> _running = new();

    /// <summary>When the last crawl of each kind has stopped. The limit of partitions bounds the kinds.</summary>
    private readonly ConcurrentDictionary<Layout, long> _stopped = new();

    public void Begin(ulong id, CrawlRequest request) => _running[id] = new(request.ByDomain, request.Partitions);

    public void Stop(ulong id)
    {
        _stopped[_running[id]] = time.GetTimestamp();
        _running.TryRemove(id, out _);
    }

    /// <summary>
    /// Records that programs are fetching too. They have no lanes, so their layout counts as different from every crawl's.
    /// </summary>
    public void NotePrograms() => _stopped[new(ByDomain: false, Partitions: 0)] = time.GetTimestamp();

    /// <summary>The milliseconds since a crawl with other lanes has stopped: 0 while one runs, and infinite if none has.</summary>
    public double SinceOther(CrawlRequest request)
    {
        var own = new Layout(request.ByDomain, request.Partitions);
        var least = double.PositiveInfinity;
        foreach (var (_, layout) in _running)
        {
            least = layout == own ? least : 0;
        }

        foreach (var (layout, at) in _stopped)
        {
            least = layout == own ? least : Math.Min(least, time.GetElapsedTime(at).TotalMilliseconds);
        }

        return least;
    }

    private readonly record struct Layout(bool ByDomain, uint Partitions);
}
