using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// This node's part in one crawl: it fetches while the crawl runs, and ends the crawl when nothing is left. Only the loop of
/// <c>CrawlRunner</c> calls it, except for the methods of <c>ICrawlObserver</c>.
/// </summary>
internal sealed class CrawlWork(ulong id, CrawlBook book, RomLoader roms, Network network, ILogger logger)
    : ICrawlObserver,
        IAsyncDisposable
{
    private readonly CancellationTokenSource _abort = new();
    private readonly CancellationTokenSource _leave = new();
    private CancellationTokenSource _drain = new();
    private Task _fetching = Task.CompletedTask;
    private Task _changing = Task.CompletedTask;
    private CrawlStatus? _last;

    /// <summary>
    /// Workers await this task, which is incomplete during a pause. A pause does not stop the workers, so they keep their HTTP requests in
    /// progress and their record of similar pages.
    /// </summary>
    private volatile TaskCompletionSource _running = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The crawl state that this node last wrote to the frontier (the queue of waiting URLs); null if that is not known.</summary>
    private CrawlState? _told;

    /// <summary>Why the crawl must pause; null while it can go on.</summary>
    private string? _trouble;

    /// <summary>Whether a worker has failed. Then the workers of the other partitions must end too, so that all can start again.</summary>
    private volatile bool _hasFailed;

    /// <summary>Starts the work that the crawl's state calls for, without waiting for that work to finish.</summary>
    public async Task FollowAsync(CrawlStatus status)
    {
        Invariant.Check(status.Id == id);
        if (status.State == CrawlState.Running)
        {
            _running.TrySetResult();
        }
        else
        {
            _trouble = null;
            _running = _running.Task.IsCompleted ? new(TaskCreationOptions.RunContinuationsAsynchronously) : _running;
            await (status.HasEnded ? Task.WhenAll(_drain.CancelAsync(), _abort.CancelAsync()) : Task.CompletedTask).ConfigureAwait(false);
        }

        await (_hasFailed ? _drain.CancelAsync() : Task.CompletedTask).ConfigureAwait(false);
        if (!_changing.IsCompleted)
        {
            return;
        }

        if (status.HasEnded)
        {
            _changing = WatchAsync(book.EndAsync(id, status.State, status.Reason, _leave.Token).WaitAsync(_leave.Token));
        }
        else if (Interlocked.Exchange(ref _trouble, null) is { } trouble)
        {
            _changing = WatchAsync(book.SetAsync(id, CrawlState.Paused, trouble, _leave.Token).WaitAsync(_leave.Token));
        }
        else
        {
            _changing = WatchAsync(CountAsync());
            if (status.State == CrawlState.Running && _fetching.IsCompleted && !_abort.IsCancellationRequested)
            {
                _drain.Dispose();
                _drain = new CancellationTokenSource();
                _hasFailed = false;
                _fetching = WatchAsync(FetchAsync(_drain.Token));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_drain.CancelAsync(), _abort.CancelAsync(), _leave.CancelAsync(), _fetching, _changing).ConfigureAwait(false);
        Metrics.Move(_last, null);
        _drain.Dispose();
        _abort.Dispose();
        _leave.Dispose();
    }

    public void Completed(PageItem item)
    {
        Metrics.PagesFetched.Add(1, new KeyValuePair<string, object?>("wetware.crawl.outcome", SpanErrors.Word(item.Outcome)));
        Metrics.BytesFetched.Add((long)item.Length);
    }

    public void Retried() => Metrics.PagesRetried.Add(1);

    public void LeaseLost() => Metrics.PagesRetried.Add(1);

    public void QueueUnavailable(string reason) => Log.QueueUnavailable(logger, reason);

    public void QueueFull() => _trouble = "the cluster has no room; delete old crawls, messages or keys, and resume this crawl";

    public void Stalled(string? reason) =>
        _ = reason is null ? book.Stalls.TryRemove(id, out _) : book.Stalls.TryAdd(id, $"it waits for room: {reason}");

    /// <summary>
    /// Updates the crawl's counts, and finishes the crawl if no URL is left. This can need other nodes, so the runner does not wait for it.
    /// </summary>
    private async Task CountAsync()
    {
        var status = await book.StatusAsync(id, hostsMax: 0, isLinear: false).WaitAsync(_leave.Token).ConfigureAwait(false);
        if (_last is null && !await book.CheckFrontierAsync(status, _leave.Token).WaitAsync(_leave.Token).ConfigureAwait(false))
        {
            return;
        }

        Metrics.Move(_last, status);
        _last = status;
        if (!status.HasEnded && status.State != _told)
        {
            _told = null;
            _told = await book.TellPauseAsync(status, _leave.Token).WaitAsync(_leave.Token).ConfigureAwait(false) ? status.State : null;
        }

        if (status is { State: CrawlState.Running, Waiting: 0, Leased: 0 })
        {
            await book.FinishAsync(status, _leave.Token).WaitAsync(_leave.Token).ConfigureAwait(false);
        }
    }

    private async Task FetchAsync(CancellationToken drain)
    {
        var hosts = new HashSet<string>(StringComparer.Ordinal);
        await foreach (var key in book.Store.ListAsync(CrawlNames.Hosts(id), isLinear: false).ConfigureAwait(false))
        {
            hosts.UnionWith(Encoding.UTF8.GetString(key.Value.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries));
        }

        var plan = await book.PlanAsync(id, hosts, drain).WaitAsync(drain).ConfigureAwait(false);
        plan = book.Renewal is { } renewal && renewal.Id == id ? renewal.Apply(plan) : plan;
        var processor = await roms.LoadAsync(id, plan.Request, book.Handlers).ConfigureAwait(false);
        using var owned = processor as IDisposable;
        var options = new FetcherOptions { Settings = plan.Request.Fetch };
        using var fetcher = new HttpFetcher(options, book.Store.Time, network);
        Log.CrawlStarted(logger, id, (int)plan.Request.WorkersPerNode);
        book.Layouts.Begin(id, plan.Request);
        var visitor = new Visitor(plan, book.Store, fetcher, options, processor)
        {
            SinceOtherLanes = () => book.Layouts.SinceOther(plan.Request),
        };
        var workers =
            from partition in Enumerable.Range(0, plan.Partitions.Count)
            let share = new CrawlWorkerOptions(
                (int)Frontier.Share(plan.Request.WorkersPerNode, plan.Request, partition),
                SocketsMax: Descriptors.Max / 4
            )
            {
                Budget = book.Budget,
                Account = plan.Request.Account,
            }
            select new CrawlWorker(plan, book.Store, visitor, share, this) { Partition = partition, Running = () => _running.Task };
        await Task.WhenAll(workers.Select(worker => WatchAsync(worker.RunAsync(drain, _abort.Token)))).ConfigureAwait(false);
        book.Layouts.Stop(id);
    }

    private async Task WatchAsync(Task work)
    {
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The crawl or the node has ended.
        }
        catch (WetwareException failure)
        {
            Log.QueueUnavailable(logger, failure.Message);
        }
        catch (Exception failure)
        {
            Log.CrawlFailed(logger, id, failure);
            _trouble = $"the workers of a node have failed: {failure.Message}";
            _hasFailed = true;
        }
    }
}
