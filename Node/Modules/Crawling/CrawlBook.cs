using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Host.Replication;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Reads and changes the state of crawls. Any node can do or repeat each step, even while another node does it. Safe for concurrent use.
/// Invariant: a crawl that has ended keeps its state.
/// </summary>
internal sealed class CrawlBook(CrawlStore store)
{
    public const string FrontierLost = "a part of its frontier is lost";

    /// <summary>
    /// The retry policy for URLs. It has two extra attempts, because a lease that is lost with its node counts as an attempt.
    /// </summary>
    private static readonly RetryPolicy s_retry = RetryPolicy.Default with { AttemptsMax = RetryPolicy.Default.AttemptsMax + 2 };

    /// <summary>
    /// How long the status reports a shortage of file descriptors. It is longer than the pause between an HTTP request's attempts to get
    /// one.
    /// </summary>
    private static readonly TimeSpan s_scarceFor = TimeSpan.FromSeconds(2);

    private readonly TaskScheduler _exclusive = new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, 1, 1).ExclusiveScheduler;
    private readonly ChangeSignal _announced = new();
    private long _scarceAt;
    private Crawler.Fetch.CrawlBudget? _budget;

    public CrawlStore Store => store;

    /// <summary>The page handlers of the application, by their names.</summary>
    public IReadOnlyDictionary<string, PageHandler> Handlers { get; init; } = new Dictionary<string, PageHandler>(StringComparer.Ordinal);

    /// <summary>
    /// The new credentials and request rate with which this node resumes a crawl; null if all crawls keep their stored settings.
    /// </summary>
    public CrawlRenewal? Renewal { get; init; }

    /// <summary>Completes at the next call of <see cref="Announce"/>.</summary>
    public Task Announced => _announced.Next;

    /// <summary>For each crawl whose workers on this node are stalled, the reason.</summary>
    public ConcurrentDictionary<ulong, string> Stalls { get; } = new();

    public CrawlLayouts Layouts { get; } = new(store.Time);

    /// <summary>The limits on memory, temporary files and visits that all crawl workers of this node share.</summary>
    public Crawler.Fetch.CrawlBudget Budget => LazyInitializer.EnsureInitialized(ref _budget, static () => new());

    /// <summary>
    /// Runs work that compiles a client's patterns or schema. Such work runs one item at a time, and never on a thread that is receiving
    /// messages.
    /// </summary>
    public Task<T> RunExclusiveAsync<T>(Func<T> work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(work, cancellationToken, TaskCreationOptions.RunContinuationsAsynchronously, _exclusive);

    /// <summary>Records that a new HTTP request waits for a file descriptor.</summary>
    public void NoteDescriptorWait() => Volatile.Write(ref _scarceAt, store.Time.GetTimestamp());

    /// <summary>
    /// Signals that this node has begun, paused or resumed a crawl, so that its workers need not wait for the next check.
    /// </summary>
    public void Announce() => _announced.Raise();

    /// <summary>The stored status of a crawl and its revision. The stored status has counts only once the crawl has ended.</summary>
    /// <exception cref="WetwareException">There is no such crawl.</exception>
    public async Task<(CrawlStatus Status, ulong Revision)> FindAsync(ulong id, bool isLinear) =>
        await store.GetAsync(CrawlNames.Status(id), isLinear).ConfigureAwait(false) is { } key
            ? (CrawlStatusCodec.Decode(key.Value), key.Revision)
            : throw new WetwareException(FailureReason.NotFound, $"there is no crawl {id}");

    /// <summary>Returns the options by which a crawl's items are judged, if it has stored any. Find the crawl first.</summary>
    public async Task<CrawlRequest?> LossRulesAsync(ulong id) =>
        await store.GetAsync(CrawlNames.LossRules(id), isLinear: false).ConfigureAwait(false) is { } key
            ? CrawlSpecCodec.Decode(key.Value)
            : null;

    public async Task<CrawlStatus> StatusAsync(ulong id, uint hostsMax, bool isLinear)
    {
        // Read the state before the counts, so that the counts are not older than the state.
        var (status, _) = await FindAsync(id, isLinear).ConfigureAwait(false);
        var hosts = (int)Math.Min(hostsMax, QueueLimits.LaneAnswerCountMax);
        if (await CountAsync(status, hosts).ConfigureAwait(false) is { } counted)
        {
            return counted.State != CrawlState.Running ? counted
                : Stalls.TryGetValue(id, out var why) ? counted with { Reason = why }
                : Volatile.Read(ref _scarceAt) is not 0 and var at && store.Time.GetElapsedTime(at) < s_scarceFor
                    ? counted with
                    {
                        Reason = "it waits for file descriptors; raise the limit of this node (ulimit -n)",
                    }
                : counted;
        }

        var (last, _) = await FindAsync(id, isLinear: false).ConfigureAwait(false);
        return last.HasEnded ? last with { Hosts = [.. last.Hosts.Take(hosts)] } : status;
    }

    /// <summary>
    /// If the crawl is running and its status has no reason yet, sets the reason to the web hosts that the crawl waits for, and why.
    /// </summary>
    public async Task<CrawlStatus> ExplainWaitAsync(CrawlStatus status)
    {
        if (status is not { State: CrawlState.Running, Reason: "" })
        {
            return status;
        }

        var now = (ulong)store.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var waits = await store
            .ListAsync(CrawlNames.Keys(status.Id) + WaitNote.Folder, isLinear: false)
            .Where(key => key.Expires > now)
            .Take(CrawlLimits.WaitNotesShownMax)
            .Select(key => WaitNote.Describe(key, now))
            .ToListAsync()
            .ConfigureAwait(false);
        return status with { Reason = string.Join("; ", waits) };
    }

    /// <summary>
    /// All crawls. If a partition of a crawl is in a shard that does not answer, the crawl has no counts, and its reason says so.
    /// </summary>
    public async Task<List<CrawlStatus>> ListAsync()
    {
        var crawls = new List<Task<CrawlStatus>>();
        await foreach (var key in store.ListAsync(CrawlNames.Statuses, isLinear: true).ConfigureAwait(false))
        {
            var status = CrawlStatusCodec.Decode(key.Value) with { Hosts = [] };
            // Count partitioned crawls concurrently, so that their waits for other groups overlap.
            crawls.Add(
                status.Partitions > 1
                    ? CountAvailableAsync(status)
                    : Task.FromResult(await CountAsync(status, 0).ConfigureAwait(false) ?? status)
            );
        }

        return [.. await Task.WhenAll(crawls).ConfigureAwait(false)];
    }

    /// <summary>Builds what workers need to run a crawl: its queues, its options, and the scope of URLs that it may fetch.</summary>
    /// <param name="id">The crawl.</param>
    /// <param name="authorities">The hosts of its start URLs.</param>
    /// <param name="cancellationToken">Cancels the wait for the compilation of its patterns.</param>
    /// <exception cref="WetwareException">The crawl has ended.</exception>
    public async Task<CrawlPlan> PlanAsync(ulong id, IEnumerable<string> authorities, CancellationToken cancellationToken) =>
        await store.GetAsync(CrawlNames.Spec(id), isLinear: false).ConfigureAwait(false) is { } spec
        && CrawlSpecCodec.Decode(spec.Value) is { } request
        && await store.FindAllAsync(CrawlNames.Urls(id), request.Partitions, isLinear: true).ConfigureAwait(false) is var urls
        && urls.Length == request.Partitions
        && await store.FindAllAsync(CrawlNames.Archive(id), request.Partitions, isLinear: true).ConfigureAwait(false) is var archives
        && await store.FindAsync(CrawlNames.Results(id), isLinear: false).ConfigureAwait(false) is { } results
            ? new CrawlPlan(
                [.. urls.Select((one, i) => new CrawlPartition(one.Id, archives.Length == urls.Length ? archives[i].Id : default))],
                results.Id,
                CrawlNames.Keys(id),
                request,
                await RunExclusiveAsync(() => new CrawlScope(request, authorities), cancellationToken).ConfigureAwait(false),
                s_retry
            )
            : throw new WetwareException(FailureReason.Conflict, $"crawl {id} has ended");

    /// <summary>Pauses or resumes a crawl.</summary>
    /// <exception cref="WetwareException">It has ended, or cannot pause because it is loading.</exception>
    public async Task SetAsync(ulong id, CrawlState state, string reason, CancellationToken cancellationToken)
    {
        Invariant.Check(state is CrawlState.Running or CrawlState.Paused);
        await ChangeAsync(
                id,
                status =>
                    status.HasEnded || (status.State, state) is (CrawlState.Loading, CrawlState.Paused)
                        ? throw new WetwareException(
                            FailureReason.Conflict,
                            $"crawl {id} {(status.HasEnded ? "has ended" : "has not begun")}"
                        )
                        : status with
                        {
                            State = state,
                            Reason = reason,
                        },
                cancellationToken
            )
            .ConfigureAwait(false);
        Announce();
    }

    /// <summary>
    /// Tells the frontier (the queue of a crawl's waiting URLs) whether the crawl is paused or loading, so that other crawls of the same
    /// web host do not wait for it to take its turn.
    /// </summary>
    /// <returns>False if a partition does not exist yet.</returns>
    public async Task<bool> TellPauseAsync(CrawlStatus status, CancellationToken cancellationToken)
    {
        var pace = new LaneRateLimit(0, 0, 0) { IsPaused = status.State != CrawlState.Running };
        var all = await store.FindAllAsync(CrawlNames.Urls(status.Id), status.Partitions, isLinear: false).ConfigureAwait(false);
        foreach (var urls in all)
        {
            await store.ExecuteAsync(QueueCommand.Transact(QueueOperation.Pace(urls.Id, pace)), cancellationToken).ConfigureAwait(false);
        }

        return all.Length == status.Partitions;
    }

    /// <summary>
    /// Ends a crawl if it has no open (waiting or leased) URLs. One command acks a URL and adds its links, so a crawl without open URLs
    /// never gets new ones.
    /// </summary>
    public async Task FinishAsync(CrawlStatus seen, CancellationToken cancellationToken)
    {
        Invariant.Check(seen.Waiting + seen.Leased == 0);
        var isOver = await CrawlEnd.IsReachedAsync(store, seen).ConfigureAwait(false);
        if (await CountAsync(seen, 0, isLinear: true).ConfigureAwait(false) is not { } status)
        {
            // A partition is missing. Either the crawl has ended meanwhile, or a recovery has lost one of its groups.
            await EndAsync(seen.Id, CrawlState.Failed, FrontierLost, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (!isOver || !await CheckFrontierAsync(status, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        var (entries, _) = await ResultsAsync(status.Id, 0).ConfigureAwait(false);
        var items = entries.Select(static entry => PageItemCodec.TryDecode(entry.Payload, out var item) ? item : null).OfType<PageItem>();
        // A crawl without any page has failed. A robots.txt that was fetched only for its sitemaps does not count as a page.
        var kinds = items.ToLookup(static item =>
            item.Outcome == PageOutcome.Page && item.Url.EndsWith("/robots.txt", StringComparison.Ordinal)
        );
        var reason =
            status.Results == 0 ? "it has no start URL"
            : status.Pages == (ulong)kinds[true].Count() && kinds[false].FirstOrDefault() is { } first ? Explain(first)
            : "";
        await EndAsync(status.Id, reason.Length > 0 ? CrawlState.Failed : CrawlState.Done, reason, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Fails a crawl if messages of its frontier (its queue of waiting URLs) were dropped after damage. If the crawl went on, it would miss
    /// some pages and fetch others again.
    /// </summary>
    /// <returns>Whether the frontier is intact.</returns>
    public async Task<bool> CheckFrontierAsync(CrawlStatus status, CancellationToken cancellationToken)
    {
        var frontier = await store.FindAllAsync(CrawlNames.Urls(status.Id), status.Partitions, isLinear: true).ConfigureAwait(false);
        var isWhole = frontier.All(static urls => urls.Stats.Dropped == 0);
        await (isWhole ? Task.CompletedTask : EndAsync(status.Id, CrawlState.Failed, FrontierLost, cancellationToken)).ConfigureAwait(
            false
        );
        return isWhole;
    }

    /// <summary>Ends a crawl, unless it has already ended, and deletes all its data except its status and results.</summary>
    public async Task EndAsync(ulong id, CrawlState state, string reason, CancellationToken cancellationToken)
    {
        var ended = await ChangeAsync(
                id,
                status => status.HasEnded ? status : status with { State = state, Reason = reason },
                cancellationToken
            )
            .ConfigureAwait(false);
        Invariant.Check(ended.HasEnded);
        foreach (var urls in await store.FindAllAsync(CrawlNames.Urls(id), ended.Partitions, isLinear: true).ConfigureAwait(false))
        {
            await store.PurgeAsync(urls.Id, ulong.MaxValue, cancellationToken).ConfigureAwait(false);
        }

        // The waiting URLs have been purged, so the counts are final. Links that still arrive from other partitions are not fetched.
        if (await CountAsync(ended, Limits.HostsKeptMax, isLinear: true).ConfigureAwait(false) is { } counted)
        {
            await ChangeAsync(id, _ => counted with { Waiting = 0, Leased = 0 }, cancellationToken).ConfigureAwait(false);
        }

        await store.DeleteQueueAsync(CrawlNames.Urls(id), ended.Partitions, cancellationToken).ConfigureAwait(false);
        await store.DeleteKeysAsync(CrawlNames.Keys(id), cancellationToken).ConfigureAwait(false);
        await store.TransactAsync([CrawlStore.Delete(CrawlNames.Open(id))], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Removes all that a crawl has stored. This works even on a full disk. The status is deleted last, so that an interrupted removal can
    /// be repeated.
    /// </summary>
    public async Task DeleteAsync(ulong id, CancellationToken cancellationToken)
    {
        var partitions = (await FindAsync(id, isLinear: true).ConfigureAwait(false)).Status.Partitions;
        await store.TransactAsync([CrawlStore.Delete(CrawlNames.Open(id))], cancellationToken).ConfigureAwait(false);
        await store.DeleteQueueAsync(CrawlNames.Urls(id), partitions, cancellationToken).ConfigureAwait(false);
        await store.DeleteKeysAsync(CrawlNames.Keys(id), cancellationToken).ConfigureAwait(false);
        await store.DeleteQueueAsync(CrawlNames.Archive(id), partitions, cancellationToken).ConfigureAwait(false);
        await store.DeleteQueueAsync(CrawlNames.Results(id), partitions, cancellationToken).ConfigureAwait(false);
        await store
            .TransactAsync([CrawlStore.Delete(CrawlNames.LossRules(id)), CrawlStore.Delete(CrawlNames.Status(id))], cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Returns one batch of results or archive messages, starting at the offset <c>from</c>, and the offset at which the next batch starts.
    /// </summary>
    public async Task<(IReadOnlyList<ScannedMessage> Entries, ulong Next)> ResultsAsync(ulong id, ulong from, bool isArchive = false)
    {
        var name = isArchive ? CrawlNames.Archive(id) : CrawlNames.Results(id);
        if (await store.FindAsync(name, isLinear: true).ConfigureAwait(false) is not { } queue)
        {
            return isArchive
                ? throw new WetwareException(FailureReason.NotFound, $"crawl {id} has no archive; start a crawl with --archive")
                : ([], from);
        }

        var answer = await store
            .AskAsync(QueueQuery.Scan(queue.Id, from, Limits.ResultsPageMax, bytesMax: Limits.ResultsPageBytesMax), isLinear: false)
            .ConfigureAwait(false);
        return (answer.Entries, answer.Next);
    }

    /// <summary>
    /// Reads one part of an archived response. <c>reference</c> comes from another message of the archive, and encodes the part's partition
    /// and offset.
    /// </summary>
    public async Task<ReadOnlyMemory<byte>> PartAsync(ulong id, ulong reference)
    {
        var (partition, offset) = CrawlPartition.Resolve(reference);
        // Try a local read first: the replica usually has the message, which saves asking the leader.
        foreach (var isLinear in (bool[])[false, true])
        {
            if (
                await store.FindAsync(CrawlNames.Archive(id), isLinear, partition).ConfigureAwait(false) is { } queue
                && await store.AskAsync(QueueQuery.Scan(queue.Id, offset, 1), isLinear).ConfigureAwait(false) is { Entries: [var part] }
            )
            {
                return part.Payload;
            }
        }

        throw new WetwareException(FailureReason.NotFound, $"crawl {id} was removed");
    }

    private static string Explain(PageItem item) =>
        $"no page was fetched; {item.Url}: {item.Error}"
        + (item.Error == PageReport.Explain(FetchProblem.OutOfScope) ? $"; start at {item.FinalUrl}, or allow it with --host" : "");

    private async Task<CrawlStatus> CountAvailableAsync(CrawlStatus status)
    {
        try
        {
            return await CountAsync(status, 0).WaitAsync(GroupPeers.Patience, store.Time).ConfigureAwait(false) ?? status;
        }
        catch (Exception failure) when (failure is TimeoutException or WetwareException { Reason: FailureReason.Unavailable })
        {
            return status.HasEnded
                ? status
                : status with
                {
                    Reason = "its counts are missing, because a placement group does not answer; see 'ww group ls'",
                };
        }
    }

    /// <summary>Returns the status with the current counts of the crawl's frontier filled in; null if a partition is missing.</summary>
    private async Task<CrawlStatus?> CountAsync(CrawlStatus status, int hosts, bool isLinear = false)
    {
        // The first partition has a replica on this node, and is deleted first. If it is gone, the crawl has been cleaned up, and no other
        // Raft group need be asked.
        if (status.HasEnded && await store.FindAsync(CrawlNames.Urls(status.Id), isLinear).ConfigureAwait(false) is null)
        {
            return null;
        }

        var all = await store.FindAllAsync(CrawlNames.Urls(status.Id), status.Partitions, isLinear).ConfigureAwait(false);
        var answers = await Task.WhenAll(all.Select(urls => store.AskAsync(QueueQuery.Lanes(urls.Id, hosts), isLinear)))
            .ConfigureAwait(false);
        return
            answers.Count(static answer => answer.Lanes is not null) == status.Partitions
            && Frontier.Count(status, answers, (ulong)store.Time.GetUtcNow().ToUnixTimeMilliseconds()) is var counted
            ? counted with
            {
                Hosts = [.. counted.Hosts.Take(hosts)],
            }
            : null;
    }

    private async Task<CrawlStatus> ChangeAsync(ulong id, Func<CrawlStatus, CrawlStatus> change, CancellationToken cancellationToken)
    {
        var key = CrawlNames.Status(id);
        while (true)
        {
            var (status, revision) = await FindAsync(id, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
            var changed = change(status);
            Invariant.Check(!status.HasEnded || changed.State == status.State);
            QueueOperation[] swap = [CrawlStore.Expect(key, revision), CrawlStore.Put(key, CrawlStatusCodec.Encode(changed))];
            if (changed == status || await store.TransactAsync(swap, cancellationToken).ConfigureAwait(false))
            {
                return changed;
            }
        }
    }
}
