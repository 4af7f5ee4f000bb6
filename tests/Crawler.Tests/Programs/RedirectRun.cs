using System.Text;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Tests.Programs;

/// <summary>
/// Real visitors of two nodes crawl a site with redirects. Each request, query and command waits for its turn in a seeded order, and a
/// visit can die at any of them. One thread runs all of it.
/// </summary>
internal sealed class RedirectRun : ICrawlStore, IFetcher, IDisposable
{
    private const uint Visibility = 1000;
    private readonly List<TaskCompletionSource> _waiting = [];
    private readonly RedirectPage[] _site;
    private readonly LocalQueue _queue;
    private readonly CrawlPlan _plan;
    private ulong _now = 1000;

    public RedirectRun(RedirectPage[] site, uint delay = 0)
    {
        (_site, _queue) = ([.. site], new(() => _now));
        _plan = _queue.Plan(new CrawlRequest([]) { IgnoreRobots = true, Delay = TimeSpan.FromMilliseconds(delay) }, Site.Url(0));
        _queue.Seed(_plan, Site.Url(0));
    }

    /// <summary>A planted bug: the frontier seems to know no URL.</summary>
    public bool ForgetsUrls { get; init; }

    /// <summary>Whether leases often expire while their visits go on, as in a paused process.</summary>
    public bool Pauses { get; init; }

    public List<PageItem> Run(ulong seed)
    {
        var (random, urls, deaths) = (new Random((int)seed), _plan.Partitions[0].Urls, 3);
        Visitor[] nodes = [new(_plan, this, this, FetcherOptions.Default), new(_plan, this, this, FetcherOptions.Default)];
        var visits = new List<Task>();
        var paused = new List<TaskCompletionSource>();
        for (var step = 0; _queue.Stats(urls).Open > 0; step++)
        {
            Assert.True(step < 100_000, "the crawl does not end");
            Assert.Null(visits.Find(visit => visit.IsFaulted)?.Exception);
            if (paused.Count > 0 && random.Next(20) == 0)
            {
                _waiting.Add(paused[0]);
                paused.RemoveAt(0);
            }

            if (_waiting.Count == 0 || random.Next(3) == 0)
            {
                _now += _waiting.Count == 0 ? 2 * Visibility : 0;
                var leased = _queue.Execute(QueueCommand.Lease(urls, 1, Visibility)).Messages;
                visits.AddRange(leased.Select(lease => VisitAsync(nodes[random.Next(nodes.Length)], lease)));
                continue;
            }

            var next = _waiting[random.Next(_waiting.Count)];
            _waiting.Remove(next);
            if (Pauses && random.Next(8) == 0)
            {
                paused.Add(next);
            }
            else if (random.Next(40) > 0 || deaths-- <= 0)
            {
                next.SetResult();
            }
        }

        return _queue.Results(_plan.Results);
    }

    public async ValueTask<FetchResponse> FetchAsync(FetchRequest request, CancellationToken cancellationToken)
    {
        await TurnAsync().ConfigureAwait(false);
        var page = _site[Site.Page(request.Url.Text)];
        _site[Site.Page(request.Url.Text)] = page.Later ?? page;
        return new()
        {
            Status = page.Status,
            Location = $"/{page.Target}",
            ContentType = "text/html",
            Body = Encoding.ASCII.GetBytes(string.Concat(page.Links.Select(link => $"<a href={link}>"))),
        };
    }

    public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        await TurnAsync().ConfigureAwait(false);
        return _queue.Execute(command);
    }

    public async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        await TurnAsync().ConfigureAwait(false);
        return _queue.Ask(ForgetsUrls && query.Kind == QueryKind.Lanes ? QueueQuery.Lanes(query.Queue, 0, "none"u8.ToArray()) : query);
    }

    public Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task WhenReadyAsync(QueueId queue, bool isIdleOnly, CancellationToken cancellationToken) => throw new NotSupportedException();

    public void Dispose() => _queue.Dispose();

    private Task TurnAsync()
    {
        _waiting.Add(new());
        return _waiting[^1].Task;
    }

    private async Task VisitAsync(Visitor visitor, LeasedMessage lease)
    {
        Assert.True(CrawlCodec.TryDecodeTask(lease.Payload, out var task));
        await visitor.CatchUpAsync().ConfigureAwait(false);
        var leased = _plan.UrlOf(lease, task) with { VisibilityMilliseconds = Visibility };
        var decision = await visitor.VisitAsync(leased, _now, null!, CancellationToken.None).ConfigureAwait(false);
        if ((await ExecuteAsync(decision.Command).ConfigureAwait(false)).Status == QueueStatus.Ok && decision.Item is { } item)
        {
            visitor.Learn(item);
        }
    }
}
