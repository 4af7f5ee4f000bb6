using System.Globalization;
using System.Text;
using Wetware.Bench.Queue;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Bench.Crawls;

/// <summary>
/// Applies the commands of a made-up crawl to a replica. Each page has a result, new links, and a link to a random earlier URL. The
/// frontier must accept each new link, refuse each known one, and return the URLs of each host in their order.
/// </summary>
internal sealed class GeneratedCrawl
{
    private const string Url = "https://www.example.org/articles/about/0000000000";
    private const int Digits = 10;

    /// <summary>The number of consecutive URLs that have the same host.</summary>
    private const int Run = 5;

    private readonly DiskReplica _replica;
    private readonly QueueId _urls;
    private readonly QueueId _results;
    private readonly int _pages;
    private readonly int _urlAt;
    private readonly long[] _lastLeased;
    private readonly byte[][] _tasks;
    private readonly byte[] _result = PageItemCodec.Encode(
        new PageItem
        {
            Url = Url,
            FinalUrl = Url,
            Outcome = PageOutcome.Page,
        }
    );
    private readonly List<QueueOperation> _operations = [];
    private Prng _random = new(1);

    public GeneratedCrawl(DiskReplica replica, int hosts, int links)
    {
        (_replica, _pages) = (replica, Math.Clamp(CrawlLimits.CommandLinksMax / links, 1, QueueLimits.LeaseCountMax));
        _urls = replica.Do(QueueCommand.CreateQueue("urls", Frontier.Options(new([]) { PagesMax = 0 }))).Queue;
        _results = replica.Do(QueueCommand.CreateQueue("results", Frontier.Output)).Queue;
        Invariant.Check(CanonicalUrl.TryParse(Url, out var url));
        var task = CrawlCodec.Encode(new UrlTask(url, 1, Url));
        (_urlAt, _lastLeased) = (task.AsSpan().IndexOf(Encoding.ASCII.GetBytes(Url)), new long[hosts]);
        _tasks = [.. Enumerable.Range(0, CrawlLimits.CommandLinksMax + _pages).Select(_ => task.ToArray())];
    }

    public long Found => (long)_replica.Machine.Stats(_urls)!.Value.Accepted;

    public void Step()
    {
        var (found, leased) = (Found, _replica.Do(QueueCommand.Lease(_urls, _pages, 5000)).Messages);
        var links = CrawlLimits.CommandLinksMax + leased.Count;
        _operations.Clear();
        for (var i = 0; i < links; i++)
        {
            var number = i < CrawlLimits.CommandLinksMax ? found + i : (long)_random.Below((ulong)found);
            var key = _tasks[i].AsMemory(_urlAt, Url.Length);
            Invariant.Check(number.TryFormat(key.Span[^Digits..], out _, "D10", CultureInfo.InvariantCulture));
            _operations.Add(QueueOperation.Enqueue(_urls, key, _tasks[i]) with { Group = (ulong)(number / Run % _lastLeased.Length) });
        }

        foreach (var message in leased)
        {
            var number = long.Parse(message.Payload.Span.Slice(_urlAt, Url.Length)[^Digits..], CultureInfo.InvariantCulture);
            ref var last = ref _lastLeased[number / Run % _lastLeased.Length];
            Invariant.Check(last == 0 || number == last + 1 + (number % Run == 0 ? Run * (_lastLeased.Length - 1L) : 0));
            last = number;
            _operations.AddRange(QueueOperation.Ack(_urls, message.Token), QueueOperation.Enqueue(_results, _result));
        }

        var outcomes = _replica.Do(QueueCommand.Transact(_operations)).Outcomes;
        for (var i = 0; i < links; i++)
        {
            Invariant.Check(outcomes[i].Outcome == (i < CrawlLimits.CommandLinksMax ? OperationOutcome.Done : OperationOutcome.Duplicate));
        }
    }

    public void Cancel()
    {
        while (_replica.Do(QueueCommand.Purge(_urls, ulong.MaxValue)).Purged > 0)
        {
            Invariant.Check(_replica.Machine.Stats(_urls)!.Value.Open == 0);
        }

        _replica.Do(QueueCommand.DeleteQueue(_urls));
    }
}
