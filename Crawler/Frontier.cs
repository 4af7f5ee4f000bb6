using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler;

/// <summary>The frontier of a crawl: a queue that accepts each URL once, with a lane (a rate-limited subqueue) for each host.</summary>
internal static class Frontier
{
    /// <summary>The options of the queues that store a crawl's results and its archive.</summary>
    public static QueueOptions Output => new() { IsPacked = true, IsCompressed = true };

    public static QueueOptions Options(CrawlRequest request, int partition = 0) =>
        new(
            Dedupe: true,
            AcceptedMax: request.PagesMax == 0
                ? CrawlLimits.UrlsMax
                : Math.Min(Share(request.PagesMax, request, partition), CrawlLimits.UrlsMax)
        )
        {
            Lanes = new LaneOptions((uint)request.Delay.TotalMilliseconds, request.HostPagesMax),
            IsPacked = true,
            IsCompressed = true,
        };

    /// <summary>
    /// One partition's share of a total, such as the page limit. A partition is a shard of the frontier. The shares of all partitions add
    /// up to the total.
    /// </summary>
    public static ulong Share(ulong total, CrawlRequest request, int partition) =>
        (total / request.Partitions) + ((ulong)partition < total % request.Partitions ? 1u : 0);

    /// <summary>The lane of a host. A trailing dot in the name is ignored, because it names the same server.</summary>
    public static ulong LaneOf(CanonicalUrl url) => LaneOf(url.Host.TrimEnd('.') + url.Authority[url.Host.Length..]);

    public static ulong LaneOf(string name) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>
    /// The replicated key that exists while a host's Retry-After lasts. It outlives the crawl, so that later crawls wait too.
    /// </summary>
    public static byte[] RestKeyOf(CanonicalUrl url) => Encoding.UTF8.GetBytes($"ww/crawls/rests/{LaneOf(url):x}");

    /// <summary>The deduplication key of a URL in the frontier.</summary>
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
    /// <param name="answers">The answers to a query for the lanes of each partition.</param>
    /// <param name="now">The time in Unix milliseconds.</param>
    public static CrawlStatus Count(CrawlStatus status, QueueAnswer[] answers, ulong now)
    {
        Invariant.Check(answers.All(static one => one.Stats.Accepted == one.Stats.Acked + one.Stats.Dropped + one.Stats.Open));
        var results = Sum(HostCounter.Pages) + Sum(HostCounter.Refused) + Sum(HostCounter.Failed);
        return status with
        {
            // Lanes.Accepted counts the distinct URLs, but leaves out sitemaps, which have no deduplication keys. So use the number of
            // unfinished URLs plus the number of results, if that is larger.
            Found = Math.Max(Total(static one => one.Lanes!.Accepted), Total(static one => one.Stats.Open) + results),
            Waiting = Total(static one => one.Stats.Open - one.Stats.Leased),
            Leased = Total(static one => one.Stats.Leased),
            Results = results,
            Pages = Sum(HostCounter.Pages),
            Refused = Sum(HostCounter.Refused),
            Failed = Sum(HostCounter.Failed),
            Traps = Sum(HostCounter.Traps),
            Bytes = Sum(HostCounter.Bytes),
            Retries = Sum(HostCounter.Retries) + Total(static one => one.Stats.Expired),
            Duplicates = Sum(HostCounter.Known) + Total(static one => one.Stats.Duplicates),
            OverBudget = Total(static one => one.Stats.Refused),
            HostCount = (uint)Total(static one => one.Lanes!.Count),
            Hosts =
            [
                .. from one in answers
                from lane in one.Lanes!.Largest.Index()
                orderby lane.Item.Open descending, lane.Index
                select Describe(lane.Item, Math.Max(now, one.Clock)),
            ],
        };

        ulong Total(Func<QueueAnswer, ulong> of) => answers.Aggregate(0UL, (sum, one) => sum + of(one));

        ulong Sum(HostCounter counter) => Total(one => one.Lanes!.Counts[(int)counter]);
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
