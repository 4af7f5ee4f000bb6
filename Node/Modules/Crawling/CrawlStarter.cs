using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Stores all that a new crawl needs before any node works on it. So a crawl for which the cluster has no room is refused at its start.
/// Safe for concurrent use.
/// </summary>
internal sealed class CrawlStarter(CrawlBook book)
{
    private readonly CrawlStore _store = book.Store;

    /// <summary>The hosts that this node has already stored for each crawl, so that a long list of URLs stores each host once.</summary>
    private readonly ConcurrentDictionary<(ulong Crawl, string Host), bool> _listed = new();

    /// <summary>
    /// The plan of the crawl that got the latest batch of start URLs. It is cached so that a long list compiles the crawl's patterns only
    /// once.
    /// </summary>
    private CrawlPlan? _last;

    /// <summary>Creates a crawl. If that fails, whatever was stored for it is removed.</summary>
    /// <param name="request">A valid request.</param>
    /// <param name="roms">Its valid programs.</param>
    /// <param name="isLoading">Whether more start URLs follow.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public async Task<ulong> StartAsync(
        CrawlRequest request,
        IReadOnlyList<byte[]> roms,
        bool isLoading,
        CancellationToken cancellationToken
    )
    {
        await RequireGroupsAsync(request.Partitions).WaitAsync(cancellationToken).ConfigureAwait(false);
        var id = await NumberAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            for (var i = 0; i < request.Partitions; i++)
            {
                await _store.CreateAsync(CrawlNames.Urls(id), i, Frontier.Options(request, i), cancellationToken).ConfigureAwait(false);
                if (request.Fetch.Archive)
                {
                    await _store.CreateAsync(CrawlNames.Archive(id), i, Frontier.Output, cancellationToken).ConfigureAwait(false);
                }
            }

            await _store.CreateAsync(CrawlNames.Results(id), 0, Frontier.Output, cancellationToken).ConfigureAwait(false);
            if (roms.Count > 0 || request.Extract.Names.Count > 0 || request.Extract.Handler.Length > 0)
            {
                var rules = CrawlStore.Put(CrawlNames.LossRules(id), CrawlSpecCodec.Encode(request.LossRules()));
                await _store.TransactAsync([rules], cancellationToken).ConfigureAwait(false);
            }

            foreach (var (stage, rom) in roms.Index())
            {
                foreach (var (number, piece) in rom.Chunk(Limits.CrawlValueBytesMax).Index())
                {
                    var key = CrawlNames.Rom(id, stage) + number.ToString("0000", CultureInfo.InvariantCulture);
                    await _store.TransactAsync([CrawlStore.Put(key, piece)], cancellationToken).ConfigureAwait(false);
                }
            }

            await AddAsync(id, [.. request.Seeds.Select(static url => new CrawlSeed(url))], !isLoading, cancellationToken)
                .ConfigureAwait(false);
            return id;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            await book.DeleteAsync(id, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Adds start URLs to a crawl that is loading. With the last batch, the crawl starts.</summary>
    public async Task AddAsync(ulong id, IReadOnlyList<CrawlSeed> seeds, bool areLast, CancellationToken cancellationToken)
    {
        Invariant.Check(seeds.Count <= CrawlSeed.BatchMax);
        var (status, revision) = await book.FindAsync(id, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
        var plan =
            _last is { } last && last.Keys == CrawlNames.Keys(id)
                ? last
                : await book.PlanAsync(id, [], cancellationToken).ConfigureAwait(false);
        _last = areLast ? null : plan;
        var tasks = seeds
            .Select(CrawlRequests.TaskOf)
            .Where(task =>
                task.Referrer.Length == 0
                || task.IsSitemap
                || (
                    plan.Request.CheckLinks || plan.Request.PageRequisites
                        ? !plan.Scope.Excludes(task.Url)
                        : plan.Scope.Permits(task.Url, task.Depth)
                )
            )
            .ToArray();
        // A sitemap or a checked link on another host does not add that host to those that the crawl may fetch from.
        var pages = Array.FindAll(tasks, task => task.Referrer.Length == 0 || !(task.IsSitemap || plan.Request.CheckLinks));
        var sources = plan
            .Request.Fetch.SitemapSources(pages.Select(static task => task.Url.Text))
            .Except(tasks.Select(static task => task.Url.Text), StringComparer.Ordinal)
            .Select(static url => CrawlRequests.TaskOf(new CrawlSeed(url)) with { SitemapLevel = 1 });
        await new SharedClaims(plan, _store)
            .AddSitemapsAsync(status.State == CrawlState.Loading ? sources : [], cancellationToken)
            .ConfigureAwait(false);
        var urls = tasks.Select(plan.Seed).ToArray();
        var names = pages.Select(static task => task.Url.Authority).Where(name => !_listed.ContainsKey((id, name)));
        var hosts = Encoding.UTF8.GetBytes(string.Join(' ', names.Distinct(StringComparer.Ordinal)));
        var changed = status with
        {
            Seeds = [.. status.Seeds.Concat(seeds.Select(static seed => CrawlRequests.TaskOf(seed).Url.Text)).Take(Limits.SeedsShownMax)],
            State = areLast ? CrawlState.Running : CrawlState.Loading,
        };
        QueueOperation[] add =
        [
            CrawlStore.Expect(CrawlNames.Status(id), revision),
            CrawlStore.Put(CrawlNames.Status(id), CrawlStatusCodec.Encode(changed)),
            CrawlStore.Put(CrawlNames.Loading(id), default, Limits.LoadingMillisecondsMax),
            CrawlStore.Put(CrawlNames.Hosts(id) + Convert.ToHexString(SHA256.HashData(hosts)), hosts),
            .. urls,
        ];
        if (status.State != CrawlState.Loading || !await _store.TransactAsync(add, cancellationToken).ConfigureAwait(false))
        {
            throw new WetwareException(FailureReason.Conflict, $"crawl {id} takes no more start URLs");
        }

        if (areLast)
        {
            book.Announce();
        }

        Array.ForEach(pages, task => _listed.TryAdd((id, task.Url.Authority), value: true));
        if (_listed.Count > QueueLimits.LanesMax)
        {
            _listed.Clear();
        }
    }

    private async Task<ulong> NumberAsync(CrawlRequest request, CancellationToken cancellationToken)
    {
        await OldCrawls.AdoptAsync(_store, isLinear: true, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var last = await _store.GetAsync(CrawlNames.Last, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
            await RequireRoomAsync(request.Account, cancellationToken).ConfigureAwait(false);
            var id = 1 + (last is { } known ? ulong.Parse(known.Value.Span, CultureInfo.InvariantCulture) : 0);
            var status = new CrawlStatus(id, [], CrawlState.Loading, 0, 0, 0, 0, 0, 0)
            {
                Account = request.Account,
                Partitions = request.Partitions,
                Fields = request.Extract.Names,
            };
            QueueOperation[] create =
            [
                CrawlStore.Expect(CrawlNames.Last, last?.Revision ?? 0),
                CrawlStore.Put(CrawlNames.Last, Encoding.UTF8.GetBytes(id.ToString(CultureInfo.InvariantCulture))),
                CrawlStore.Put(CrawlNames.Status(id), CrawlStatusCodec.Encode(status)),
                CrawlStore.Put(CrawlNames.Spec(id), CrawlSpecCodec.Encode(request with { Seeds = [] })),
                CrawlStore.Put(CrawlNames.Loading(id), default, Limits.LoadingMillisecondsMax),
                CrawlStore.Put(CrawlNames.Open(id), default),
            ];
            if (await _store.TransactAsync(create, cancellationToken).ConfigureAwait(false))
            {
                return id;
            }
        }
    }

    private async Task RequireGroupsAsync(uint partitions)
    {
        try
        {
            await _store.FindAllAsync(CrawlNames.Urls(0), partitions, isLinear: true).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            throw new WetwareException(FailureReason.Invalid, $"each partition needs a group; add some with 'ww group grow {partitions}'");
        }
    }

    private async Task RequireRoomAsync(uint account, CancellationToken cancellationToken)
    {
        var crawls = _store.ListAsync(CrawlNames.Statuses, isLinear: false);
        var count = await crawls
            .CountAsync(key => CrawlStatusCodec.Decode(key.Value).Account == account, cancellationToken)
            .ConfigureAwait(false);
        if (count >= Limits.AccountCrawlsMax)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"this client already has {Limits.AccountCrawlsMax} crawls, and others need room for theirs; delete some"
            )
            {
                Limit = ExceededLimit.Of(Limits.AccountCrawlsMax),
            };
        }
    }
}
