using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Limits the concurrent fetches of a crawl's partition on one node. A fetch that waits for a server keeps its slot, but frees its worker
/// for another host. When all slots are taken, slow first attempts are preempted. Retries get their whole timeout, but only half of the
/// slots. So silent hosts cannot starve those that were not tried. Only the worker's loop uses it.
/// </summary>
internal sealed class FetchSlots : IDisposable
{
    /// <summary>A host can become due without a change of the visits, and no long poll tells an idle host from a busy one.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(50);
    private readonly List<RunningVisit> _visits = [];
    private readonly CrawlWorkerOptions _options;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _bodies;
    private readonly ChangeSignal _changes = new();
    private Task _changed = Task.CompletedTask;
    private volatile bool _isWanted = true;

    public FetchSlots(CrawlWorkerOptions options, TimeProvider time)
    {
        (_options, _time, _bodies) = (options, time, new(CrawlLimits.WorkerBodiesMax * options.Parallelism));
        options.Budget.AddPartitions(1);
    }

    /// <summary>Whether each worker has a visit, or no more fit. Then only hosts without a request get another one.</summary>
    public bool IsBusy => _visits.Count >= Math.Min(_options.Parallelism, VisitsMax);

    public bool HasFailed => _visits.Exists(static visit => visit.Task.IsFaulted);

    /// <summary>The number of workers that are free or lent.</summary>
    public int Workers => _options.Parallelism - (IsBusy ? _visits.Count(static visit => !visit.IsWaiting) : _visits.Count);

    /// <summary>The number of further visits that fit.</summary>
    public int Free => VisitsMax - _visits.Count;

    /// <summary>The slots that other partitions leave. A quarter more is kept for those below their equal shares.</summary>
    private int VisitsMax
    {
        get
        {
            var all = Math.Min(_options.SocketsMax, CrawlLimits.ProcessVisitsMax);
            var left = _visits.Count + all - _options.Budget.Visits;
            var share = Math.Min(CrawlLimits.WorkerBodiesMax * _options.Parallelism, all / _options.Budget.Partitions);
            return Math.Clamp(
                Math.Max(left, Math.Min(share, left + (all / 4))),
                CrawlLimits.WorkerBodiesMax,
                CrawlLimits.WorkerVisitsMax * _options.Parallelism
            );
        }
    }

    /// <summary>Says whether a host without a request was due at the last look. If not, a lent worker is no news.</summary>
    public void Want(bool isWanted) => _isWanted = isWanted;

    /// <summary>Waits until a worker may have become free since <see cref="Sweep"/>.</summary>
    public async Task WhenChangedAsync(CancellationToken cancellationToken) =>
        await _changed.WaitAsync(s_patience, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public Task WhenEmptyAsync() => Task.WhenAll(_visits.Select(static visit => visit.Task));

    /// <summary>Forgets the visits that have ended well.</summary>
    public void Sweep()
    {
        _changed = _changes.Next;
        _visits.RemoveAll(static visit => visit.Task.IsCompletedSuccessfully);
    }

    /// <summary>Starts a visit on another thread.</summary>
    public void Start(LeasedMessage message, Func<RunningVisit, Task> run)
    {
        var visit = new RunningVisit(message, _time.GetTimestamp(), _bodies, Lend)
        {
            IsDeferred =
                message.Attempts > 1 && _visits.Count(static other => other is { IsRepeated: true, IsDeferred: false }) >= VisitsMax / 2,
        };
        _options.Budget.AddVisits(1);
        _visits.Add(visit);
        visit.Task = Task.Run(() => RunAsync(visit, run), CancellationToken.None);
        visit.Task.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(_changes.Raise);
    }

    /// <summary>Preempts the oldest first attempts. Those without any answer go first.</summary>
    public void Preempt(int count)
    {
        var slow = _visits.Where(visit =>
            visit is { IsWaiting: true, IsRepeated: false }
            && _time.GetElapsedTime(visit.Started).TotalMilliseconds >= CrawlLimits.FirstAttemptMillisecondsMin
        );
        foreach (var visit in slow.OrderBy(static visit => visit.HasAnswer).Take(count))
        {
            visit.Preempt();
        }
    }

    public void Dispose()
    {
        _bodies.Dispose();
        _options.Budget.AddPartitions(-1);
    }

    private async Task RunAsync(RunningVisit visit, Func<RunningVisit, Task> run)
    {
        try
        {
            await run(visit).ConfigureAwait(false);
        }
        finally
        {
            visit.ReleaseBody();
            _options.Budget.AddVisits(-1);
        }
    }

    private void Lend()
    {
        if (_isWanted)
        {
            _changes.Raise();
        }
    }
}
