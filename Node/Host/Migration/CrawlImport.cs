using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Host.Migration.Format2;
using Wetware.Host.Services.Crawling;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using CrawlingLimits = Wetware.Host.Services.Crawling.Limits;

namespace Wetware.Host.Migration;

/// <summary>
/// Writes the commands that recreate a crawl from a data folder of format 2. The crawl keeps its number and results. A running crawl
/// continues.
/// </summary>
internal sealed class CrawlImport(CommandLog log, OldCrawl crawl)
{
    /// <summary>
    /// The request with the behaviour of format 2: no detection of crawler traps, no forbidden networks, and no limit per host
    /// other than the number of workers.
    /// </summary>
    private readonly CrawlRequest _request = crawl.Request with
    {
        AllowTraps = true,
        HostRequestsMax = crawl.Request.WorkersPerNode,
        Delay = TimeSpan.FromMilliseconds(Math.Min(crawl.Request.Delay.TotalMilliseconds, QueueLimits.DelayMillisecondsMax)),
        Fetch = new() { AllowedNetworks = ["loopback", "private"] },
    };

    private IEnumerable<byte[]> Results => crawl.Results?.Messages.Values.Select(static message => message.Payload) ?? [];

    private IEnumerable<PageItem> Items =>
        Results.Select(static bytes => PageItemCodec.TryDecode(bytes, out var item) ? item : null).OfType<PageItem>();

    private IEnumerable<CanonicalUrl> Seeds => _request.Seeds.Select(Parse).OfType<CanonicalUrl>();

    /// <summary>Writes the crawl. Crawls must be written in the order of their numbers.</summary>
    public void Write()
    {
        var results = log.Execute(QueueCommand.CreateQueue(CrawlNames.Results(crawl.Id), Frontier.Output)).Queue;
        log.Perform(Results.Select(bytes => QueueOperation.Enqueue(results, bytes)));
        var isRunning =
            !crawl.IsCancelled
            && (crawl.Urls is not { NextOffset: > 0 } || crawl.Urls.Messages.Values.Any(static url => url.State != MessageState.Dead));
        var state =
            isRunning ? CrawlState.Running
            : crawl.IsCancelled ? CrawlState.Cancelled
            : CrawlState.Done;
        var status = new CrawlStatus(crawl.Id, [.. _request.Seeds.Take(CrawlingLimits.SeedsShownMax)], state, 0, 0, 0, 0, 0, 0);
        if (isRunning)
        {
            WriteFrontier();
            log.Perform(KeysWhileRunning());
        }

        log.Perform([
            CrawlStore.Put(CrawlNames.Last, Encoding.UTF8.GetBytes(crawl.Id.ToString(CultureInfo.InvariantCulture))),
            CrawlStore.Put(CrawlNames.Status(crawl.Id), CrawlStatusCodec.Encode(isRunning ? status : WithFinalCounts(status))),
            isRunning ? CrawlStore.Put(CrawlNames.Open(crawl.Id), default) : CrawlStore.Delete(CrawlNames.Open(crawl.Id)),
        ]);
    }

    private static CanonicalUrl? Parse(string text) => CanonicalUrl.TryParse(text, out var url) ? url : null;

    /// <summary>
    /// Reads a URL task and canonicalizes its URL by this release's rules. Returns null if the task is malformed, or its URL has no
    /// canonical form.
    /// </summary>
    private static UrlTask? ReadTask(ReadOnlyMemory<byte> bytes)
    {
        using var message = new MessageReader();
        try
        {
            message.Open(bytes);
            var wire = message.Root.GetStruct();
            return Parse(wire.GetPointer(0).GetText().ToString()) is { } url
                ? new(url, wire.GetUInt32(0), wire.GetPointer(1).GetText().ToString())
                : null;
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    private static ulong[] Count(IEnumerable<PageItem> items)
    {
        var counts = new ulong[QueueLimits.LaneCounters];
        foreach (var item in items)
        {
            var counter = item.Outcome switch
            {
                PageOutcome.Refused => HostCounter.Refused,
                PageOutcome.Failed => HostCounter.Failed,
                _ => HostCounter.Pages,
            };
            counts[(int)counter]++;
            counts[(int)HostCounter.Bytes] += item.Length;
        }

        return counts;
    }

    private CrawlStatus WithFinalCounts(CrawlStatus status)
    {
        var counts = Count(Items);
        return status with
        {
            Found = crawl.Urls?.NextOffset ?? 0,
            Results = (ulong)Results.Count(),
            Duplicates = crawl.Urls?.Duplicates ?? 0,
            Retries = (crawl.Urls?.Nacked + crawl.Urls?.Expired) ?? 0,
            OverBudget = crawl.Urls?.Refused ?? 0,
            Pages = counts[(int)HostCounter.Pages],
            Refused = counts[(int)HostCounter.Refused],
            Failed = counts[(int)HostCounter.Failed],
            Bytes = counts[(int)HostCounter.Bytes],
        };
    }

    /// <summary>
    /// Rebuilds the frontier (the crawl's queue of URLs). It must remember the fetched URLs as duplicates without containing them, so they
    /// are enqueued and acked before the URLs that are still to be fetched are added.
    /// </summary>
    private void WriteFrontier()
    {
        var urls = log.Execute(QueueCommand.CreateQueue(CrawlNames.Urls(crawl.Id), Frontier.Options(_request))).Queue;
        var fetched = Items.Select(static item => (Item: item, Url: Parse(item.Url))).Where(static one => one.Url is not null);
        log.Perform(fetched.Select(one => Add(urls, new(one.Url!, 0, ""))));
        Drain(urls);
        var lanes = fetched.GroupBy(static one => Frontier.LaneOf(one.Url!), static one => one.Item);
        log.Perform(lanes.Select((lane, i) => QueueOperation.Pace(urls, PaceOf(lane, isFirst: i == 0))));
        log.Perform(
            crawl.Urls is { NextOffset: > 0 } old
                ? old.Messages.Values.Select(one => AddOpen(urls, one.Payload))
                : Seeds.Select(url => Add(urls, new(url, 0, "")))
        );
    }

    /// <summary>
    /// Leases and acks all URLs. To speed that up, each round removes the delay of the leased lanes (the queue's parts for each host) and
    /// raises their limit of leases.
    /// </summary>
    private void Drain(QueueId urls)
    {
        while (log.Execute(QueueCommand.Lease(urls, QueueLimits.LeaseCountMax, visibilityMilliseconds: 1)).Messages is [_, ..] leased)
        {
            var lanes = leased.Select(static one => Frontier.LaneOf(ReadTask(one.Payload)!.Url));
            log.Perform([
                .. lanes.Select(lane => QueueOperation.Pace(urls, new(lane, QueueLimits.LeaseCountMax, DelayMilliseconds: 0))),
                .. leased.Select(one => QueueOperation.Ack(urls, one.Token)),
            ]);
        }

        Invariant.Check(log.StatsOf(urls).Open == 0);
    }

    /// <summary>
    /// The initial rate limit of a host's lane, with the counts of its results. The first host also gets the counts that format 2
    /// kept only for the whole crawl.
    /// </summary>
    private LaneRateLimit PaceOf(IGrouping<ulong, PageItem> lane, bool isFirst)
    {
        var counts = Count(lane);
        counts[(int)HostCounter.Known] = isFirst ? crawl.Urls?.Duplicates ?? 0 : 0;
        counts[(int)HostCounter.Retries] = isFirst ? (crawl.Urls?.Nacked + crawl.Urls?.Expired) ?? 0 : 0;
        return new(lane.Key, LeasesMax: 1, (uint)_request.Delay.TotalMilliseconds, Counts: counts);
    }

    private QueueOperation Add(QueueId urls, UrlTask task) =>
        Frontier.Add(urls, Frontier.KeyOf(_request, task.Url), task, Frontier.LaneOf(task.Url), CrawlScope.ScoreDefault);

    /// <summary>
    /// Returns the operation that enqueues a URL that is still to be fetched. A message that cannot be read as a task is enqueued as it is;
    /// a worker then gives it a result that reports it as unreadable.
    /// </summary>
    private QueueOperation AddOpen(QueueId urls, byte[] bytes) =>
        ReadTask(bytes) is { } task ? Add(urls, task) : QueueOperation.Enqueue(urls, bytes) with { Group = Frontier.LaneOf("") };

    private IEnumerable<QueueOperation> KeysWhileRunning()
    {
        yield return CrawlStore.Put(CrawlNames.Spec(crawl.Id), CrawlSpecCodec.Encode(_request with { Seeds = [] }));
        foreach (var names in Seeds.Select(static url => url.Authority).Distinct(StringComparer.Ordinal).Chunk(CrawlSeed.BatchMax))
        {
            var hosts = Encoding.UTF8.GetBytes(string.Join(' ', names));
            yield return CrawlStore.Put(CrawlNames.Hosts(crawl.Id) + Convert.ToHexString(SHA256.HashData(hosts)), hosts);
        }

        foreach (var (number, piece) in _request.Rom.ToArray().Chunk(CrawlingLimits.CrawlValueBytesMax).Index())
        {
            yield return CrawlStore.Put(CrawlNames.Rom(crawl.Id, 0) + number.ToString("0000", CultureInfo.InvariantCulture), piece);
        }
    }
}
