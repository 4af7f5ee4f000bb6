using System.Collections.Concurrent;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Tracks whether the crawls for which this node fetches, or has fetched, share the same rate limit for a web host. They do if they have
/// the same layout: the same grouping by domain and number of partitions. Safe for concurrent use.
/// </summary>
internal sealed class CrawlLayouts(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, Layout> _running = new();

    /// <summary>When the last crawl of each layout stopped. The limit on partitions bounds the number of layouts.</summary>
    private readonly ConcurrentDictionary<Layout, long> _stopped = new();

    public void Begin(ulong id, CrawlRequest request) => _running[id] = new(request.ByDomain, request.Partitions);

    public void Stop(ulong id)
    {
        _stopped[_running[id]] = time.GetTimestamp();
        _running.TryRemove(id, out _);
    }

    /// <summary>
    /// Records that WebAssembly programs are fetching too. They share no crawl's rate limits, so their layout counts as different from
    /// every crawl's.
    /// </summary>
    public void NotePrograms() => _stopped[new(ByDomain: false, Partitions: 0)] = time.GetTimestamp();

    /// <summary>The milliseconds since a crawl with another layout has stopped: 0 while one runs, and infinite if none has.</summary>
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
