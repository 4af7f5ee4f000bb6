using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Limits the concurrent visits (fetches of one URL each) of a crawl's partition on one node. Each visit takes a slot, and also one of the
/// workers, whose number is the configured parallelism. A visit that waits for a server keeps its slot, but frees its worker for another
/// host. When all slots are taken, slow first attempts are preempted: their requests time out at once. Retries get their whole timeout, but
/// only half of the slots. So unresponsive hosts cannot starve those that were not tried yet. Only the loop of CrawlWorker that leases URLs
/// from the queue uses this class. A host is "due" when its rate limit allows the next request.
/// </summary>
internal sealed class FetchSlots : IDisposable
{
    /// <summary>
    /// Limits how often a wait for a due host starts. A wait that fails ends at once, and would otherwise cause a busy loop.
    /// </summary>
    private const int HostWaitsPerSecondMax = 20;

    private static readonly TimeSpan s_firstAttemptMin = TimeSpan.FromMilliseconds(CrawlLimits.FirstAttemptMillisecondsMin);
    private readonly List<RunningVisit> _visits = [];
    private readonly CrawlWorkerOptions _options;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _bodies;
    private readonly ChangeSignal _changes = new();
    private readonly TokenBucketLimiter _hostWaits;
    private Task _changed = Task.CompletedTask;
    private Task _hostDue = Task.CompletedTask;
    private long _sweptAt;
    private volatile bool _isWanted = true;

    public FetchSlots(CrawlWorkerOptions options, TimeProvider time)
    {
        (_options, _time, _bodies) = (options, time, new(CrawlLimits.WorkerBodiesMax * options.Parallelism));
        _hostWaits = new(HostWaitsPerSecondMax, burst: 1, time);
        options.Budget.AddPartitions(1);
    }

    /// <summary>
    /// Whether every worker has a visit, or no slot is left. If so, only hosts without a running request get another visit.
    /// </summary>
    public bool IsBusy => _visits.Count >= Math.Min(_options.Parallelism, VisitsMax);

    public bool HasFailed => _visits.Exists(static visit => visit.Task.IsFaulted);

    /// <summary>The number of workers that are free, including those whose visit is waiting for a server.</summary>
    public int Workers => _options.Parallelism - (IsBusy ? _visits.Count(static visit => !visit.IsWaiting) : _visits.Count);

    /// <summary>The number of free slots.</summary>
    public int Free => VisitsMax - _visits.Count;

    /// <summary>
    /// The number of slots for this partition: the process's limit on visits, minus the visits of other partitions. A partition below its
    /// fair share may exceed that limit by up to a quarter.
    /// </summary>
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

    /// <summary>
    /// Records whether a host without a running request was due at the last check. If not, a worker that becomes free does not wake the
    /// leasing loop.
    /// </summary>
    public void Want(bool isWanted) => _isWanted = isWanted;

    /// <summary>
    /// If <c>IsBusy</c>, waits until something has changed since the last <see cref="Sweep"/> that may let a visit start or be preempted.
    /// </summary>
    /// <param name="whenHostIsDue">Waits until a host without a request is probably due. Later calls reuse an unfinished wait.</param>
    /// <param name="cancellationToken">Ends the wait without an exception.</param>
    public async Task WhenChangedAsync(Func<CancellationToken, Task> whenHostIsDue, CancellationToken cancellationToken)
    {
        var (freed, isFull) = (_options.Budget.Freed, Free <= 0);
        if (!IsBusy)
        {
            return;
        }

        var needsHost = !_isWanted || (Workers > 0 && !isFull);
        if (needsHost && _hostDue.IsCompleted)
        {
            _hostDue = WatchHostsAsync(whenHostIsDue, cancellationToken);
        }

        Task change = Task.WhenAny(_changed, isFull ? freed : _changed, needsHost ? _hostDue : _changed);
        await change
            .WaitAsync(isFull && _isWanted ? UntilPreemptible() : Timeout.InfiniteTimeSpan, _time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _isWanted = _isWanted || _hostDue.IsCompleted;
    }

    public Task WhenEmptyAsync() => Task.WhenAll(_visits.Select(static visit => visit.Task));

    /// <summary>Removes the visits that have completed successfully.</summary>
    public void Sweep()
    {
        (_changed, _sweptAt) = (_changes.Next, _time.GetTimestamp());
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
        Guard.Unowned.ContinueAfter(visit.Task, _changes.Raise);
    }

    /// <summary>Preempts the oldest first attempts, beginning with those that have not received any response.</summary>
    public void Preempt(int count)
    {
        var slow = _visits.Where(visit =>
            visit is { IsWaiting: true, IsRepeated: false } && _time.GetElapsedTime(visit.Started) >= s_firstAttemptMin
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

    private async Task WatchHostsAsync(Func<CancellationToken, Task> whenHostIsDue, CancellationToken cancellationToken)
    {
        await _hostWaits.WaitAsync(1, cancellationToken).ConfigureAwait(false);
        await whenHostIsDue(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The time until the next first attempt is old enough for <see cref="Preempt"/>.</summary>
    private TimeSpan UntilPreemptible()
    {
        var next = _visits.Find(visit => !visit.IsRepeated && _time.GetElapsedTime(visit.Started, _sweptAt) < s_firstAttemptMin);
        return next is null
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(
                Math.Max(1, Math.Ceiling((s_firstAttemptMin - _time.GetElapsedTime(next.Started)).TotalMilliseconds))
            );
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
