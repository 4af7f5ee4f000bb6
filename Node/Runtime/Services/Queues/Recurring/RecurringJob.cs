using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>
/// Publishes the occurrences of one recurring publish until it is disposed. Each recurring publish has its own job, so a full queue does
/// not delay the others.
/// </summary>
/// <remarks>
/// A replicated key stores the recurring publish with its cursor: the time up to which occurrences are handled. One transaction expects the
/// revision of that key, publishes, and advances the cursor. Say that leader A reads revision 7 and freezes, and B is elected, reads
/// revision 7 and publishes 12:00. When A goes on, the key has revision 8, so its transaction publishes nothing.
/// </remarks>
internal sealed class RecurringJob : IAsyncDisposable
{
    /// <summary>The maximum number of occurrences in one transaction, which keeps the transaction below a megabyte.</summary>
    private const int BatchMax = 32;

    /// <summary>The longest sleep before the schedule is checked again, because the cluster's date may be corrected meanwhile.</summary>
    private static readonly TimeSpan s_sleepMax = TimeSpan.FromMinutes(1);

    /// <summary>How long publishing can be blocked before that is reported as a problem. An election takes less.</summary>
    private static readonly TimeSpan s_blockedAfter = TimeSpan.FromSeconds(5);

    /// <summary>How long one attempt to publish can wait, as for a group without a quorum. Then it is retried.</summary>
    private static readonly TimeSpan s_roundMax = TimeSpan.FromSeconds(15);

    private readonly string _name;
    private readonly RecurringStore _store;
    private readonly QueueClient _queues;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ChangeSignal _changed = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private PartitionedQueue? _queue;
    private volatile string? _problem;

    /// <summary>
    /// The current batch size. It drops to one after a failure, because the queue may be almost full, and doubles with each success.
    /// </summary>
    private int _batch = BatchMax;

    public RecurringJob(string name, RecurringStore store, QueueClient queues, JobSupervisor jobs, ILogger logger)
    {
        _name = name;
        _store = store;
        _queues = queues;
        _time = jobs.Time;
        _logger = logger;
        _running = jobs.WatchAsync($"recurring publish '{name}'", RunAsync(_stop.Token), _stop.Token);
    }

    /// <summary>Why the job has not been able to publish for a while; otherwise null. Safe for concurrent use.</summary>
    public string? Problem => _problem;

    /// <summary>Makes the job read its stored definition again.</summary>
    public void Wake() => _changed.Raise();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(50), _time) { DelayMax = TimeSpan.FromSeconds(5) };
        while (true)
        {
            var changed = _changed.Next;
            TimeSpan pause;
            try
            {
                using var limit = stop.WithTimeout(s_roundMax, _time);
                pause = await StepAsync(limit.Token).ConfigureAwait(false);
                _problem = null;
                _batch = Math.Min(2 * _batch, BatchMax);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException && !stop.IsCancellationRequested)
            {
                // Look the queue up again next time: it may have been deleted and created again.
                _queue = null;
                _batch = 1;
                if (retry.Elapsed > s_blockedAfter)
                {
                    await ReportAsync(failure is WetwareException ? failure.Message : "its queue does not answer", stop)
                        .ConfigureAwait(false);
                }

                await retry.DelayAsync(stop).ConfigureAwait(false);
                continue;
            }

            using var sleep = stop.WithTimeout(pause < s_sleepMax ? pause : s_sleepMax, _time);
            await changed.WaitAsync(sleep.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
            retry.Reset();
        }
    }

    /// <summary>Publishes what is due, and returns the time until the next step.</summary>
    private async Task<TimeSpan> StepAsync(CancellationToken limit)
    {
        var (status, revision) = await _store.GetAsync(_name, limit).ConfigureAwait(false);
        if (status is not { IsPaused: false, Definition: var definition })
        {
            return s_sleepMax;
        }

        var schedule = new Schedule(definition);
        var now = await _store.ReadDateAsync().ConfigureAwait(false);
        var (due, cursor, skips) = schedule.Plan(status.Cursor, now, _batch);
        if (cursor != status.Cursor || status.Problem is not null)
        {
            // Look the queue up even if nothing is due, so that the problem stays reported while the queue is missing.
            if (_queue?.Name != definition.Queue)
            {
                _queue = await _queues.FindPartitionedAsync(definition.Queue, limit).ConfigureAwait(false);
            }

            var skipped = 0;
            if (definition.SkipWhileUnfinished && due.Count > 0)
            {
                var isBusy = await RecurringMessages.IsUnfinishedAsync(_queue, definition, limit).ConfigureAwait(false);
                skipped = isBusy ? due.Count : due.Count - 1;
                due.RemoveRange(0, skipped);
            }

            await RequireQuotaAsync(_queue, due.Count > 0 ? status.Quota : null, limit).ConfigureAwait(false);
            var transaction = Replace(
                revision,
                status with
                {
                    Cursor = cursor,
                    Last = due.Count > 0 ? due[^1] : status.Last,
                    Published = status.Published + due.Count,
                    Skipped = status.Skipped + skipped,
                    Problem = null,
                }
            );
            due.ForEach(occurrence => RecurringMessages.AddOccurrence(transaction, _queue, definition, occurrence));
            await transaction.CommitAsync(limit).ConfigureAwait(false);
            now = await _store.ReadDateAsync().ConfigureAwait(false);
        }

        if (skips)
        {
            Log.Skipped(_logger, _name, schedule.After(status.Cursor));
        }

        return schedule.After(cursor) is not { } next ? s_sleepMax
            : next > now ? next - now
            : TimeSpan.Zero;
    }

    /// <summary>
    /// Checks the quota of the account that last set this recurring publish, against this queue alone. The account's other queues are not
    /// known without its session.
    /// </summary>
    private async Task RequireQuotaAsync(PartitionedQueue queue, long? quota, CancellationToken limit)
    {
        var bytes = 0L;
        var subscribers = new HashSet<string>(StringComparer.Ordinal);
        foreach (var partition in quota is null ? [] : queue.Partitions)
        {
            var info = await _queues.DescribeAsync(partition.Name, limit).ConfigureAwait(false);
            bytes += Quotas.TenantMeter.BytesOf(info.Stats);
            subscribers.UnionWith(Subscriptions.NamesOf(info));
        }

        if (subscribers.Count > 0)
        {
            var all = await _queues.ListAvailableAsync(limit).ConfigureAwait(false);
            bytes += all.Queues.Where(one => subscribers.Contains(one.Name)).Sum(static one => Quotas.TenantMeter.BytesOf(one.Stats));
        }

        if (bytes >= quota)
        {
            throw new WetwareException(FailureReason.Exhausted, $"queue '{queue.Name}' fills the quota of the account that has set it");
        }
    }

    /// <summary>Logs a problem, and tries to store it in the replicated state, so that every node shows it.</summary>
    private async Task ReportAsync(string problem, CancellationToken stop)
    {
        if (_problem is null)
        {
            Log.Blocked(_logger, _name, problem);
        }

        _problem = problem;
        using var limit = stop.WithTimeout(s_blockedAfter, _time);
        await StoreAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task StoreAsync()
        {
            var (status, revision) = await _store.GetAsync(_name, limit.Token).ConfigureAwait(false);
            if (status is { IsPaused: false } && status.Problem != problem)
            {
                await Replace(revision, status with { Problem = problem }).CommitAsync(limit.Token).ConfigureAwait(false);
            }
        }
    }

    private QueueTransaction Replace(ulong revision, RecurringStatus status) =>
        _queues
            .Transaction()
            .Expect(RecurringStore.Prefix + _name, revision)
            .Put(RecurringStore.Prefix + _name, RecurringCodec.Encode(status));
}
