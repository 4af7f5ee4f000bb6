using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The URLs of a crawl: a queue that accepts each once, with a lane for each host (decision 0511).</summary>
internal static class Frontier
{
    /// <summary>The options of the queues for results and archives.</summary>
    public static QueueOptions Output => new() { IsPacked = true };

    public static QueueOptions Options(CrawlRequest request) =>
        new(Dedupe: true, AcceptedMax: request.PagesMax is 0 or > CrawlLimits.UrlsMax ? CrawlLimits.UrlsMax : request.PagesMax)
        {
            Lanes = new LaneOptions((uint)request.Delay.TotalMilliseconds, request.HostPagesMax),
            IsPacked = true,
        };

    /// <summary>The lane of a host. A dot at the end of its name makes no other server.</summary>
    public static ulong LaneOf(CanonicalUrl url) => LaneOf(url.Host.TrimEnd('.') + url.Authority[url.Host.Length..]);

    public static ulong LaneOf(string name) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>The key that exists while a host's Retry-After lasts. It outlives the crawl, so that later ones wait too.</summary>
    public static byte[] RestKeyOf(CanonicalUrl url) => Encoding.UTF8.GetBytes($"ww/crawls/rests/{LaneOf(url):x}");

    /// <summary>The text by which the frontier recognizes a URL.</summary>
    public static string KeyOf(CrawlRequest request, CanonicalUrl url)
    {
        var key = url.Key(request.Fetch.Normalize);
        Invariant.Check(key.Length <= QueueLimits.KeyBytesMax);
        return key;
    }

    /// <summary>Adds a URL, unless the frontier has seen its key.</summary>
    public static QueueOperation Add(QueueId urls, string key, UrlTask task, ulong lane, byte score) =>
        QueueOperation.Enqueue(urls, Encoding.UTF8.GetBytes(key), CrawlCodec.Encode(task)) with
        {
            Group = lane,
            Priority = score,
        };

    /// <summary>Fills in the counts of a crawl.</summary>
    /// <param name="status">The crawl.</param>
    /// <param name="answer">The answer to a query for the lanes of its frontier.</param>
    /// <param name="now">The time in Unix milliseconds.</param>
    public static CrawlStatus Count(CrawlStatus status, QueueAnswer answer, ulong now)
    {
        var (stats, lanes) = (answer.Stats, answer.Lanes!);
        var results = Sum(HostCounter.Pages) + Sum(HostCounter.Refused) + Sum(HostCounter.Failed);
        Invariant.Check(stats.Accepted == stats.Acked + stats.Dropped + stats.Open);
        return status with
        {
            Found = lanes.Accepted,
            Waiting = stats.Open - stats.Leased,
            Leased = stats.Leased,
            Results = results,
            Pages = Sum(HostCounter.Pages),
            Refused = Sum(HostCounter.Refused),
            Failed = Sum(HostCounter.Failed),
            Traps = Sum(HostCounter.Traps),
            Bytes = Sum(HostCounter.Bytes),
            Retries = Sum(HostCounter.Retries) + stats.Expired,
            Duplicates = Sum(HostCounter.Known) + stats.Duplicates,
            OverBudget = stats.Refused,
            HostCount = lanes.Count,
            Hosts = [.. lanes.Largest.Select(lane => Describe(lane, Math.Max(now, answer.Clock)))],
        };

        ulong Sum(HostCounter counter) => lanes.Counts[(int)counter];
    }

    private static CrawlHost Describe(LaneInfo lane, ulong now) =>
        new(
            Encoding.UTF8.GetString(lane.Label).Split('/') is [_, _, var authority, ..] ? authority : "",
            lane.Open - lane.Leased,
            lane.Leased,
            lane.Counts[(int)HostCounter.Pages],
            lane.Counts[(int)HostCounter.Refused],
            lane.Counts[(int)HostCounter.Failed],
            lane.Counts[(int)HostCounter.Retries],
            TimeSpan.FromMilliseconds(lane.DelayMilliseconds),
            TimeSpan.FromMilliseconds(lane.Open > 0 && lane.RestsUntil > now ? (long)(lane.RestsUntil - now) : 0)
        );
}
