using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Extends the leases of one consumer from one timer, each no later than after a third of its visibility timeout. It refers to their
/// holders weakly, so a lease that the application no longer refers to expires after the next garbage collection. A lease that could not be
/// extended within a whole visibility timeout counts as lost. Safe for concurrent use.
/// </summary>
/// <param name="commands">Extends the leases.</param>
/// <param name="queue">Their queue.</param>
/// <param name="visibility">The duration of a lease from each extension on.</param>
/// <param name="time">The clock.</param>
/// <param name="held">The test registry in which this renewer is listed while it has leases; null outside tests.</param>
internal sealed class LeaseRenewer(IQueueCommands commands, QueueId queue, TimeSpan visibility, TimeProvider time, HeldLeases? held = null)
{
    private readonly Lock _gate = new();

    /// <summary>
    /// The leases that are being extended. Invariant: the timer exists while there are any. The timer also frees the weak handles of leases
    /// that nobody removes.
    /// </summary>
    private readonly Dictionary<LeaseToken, Entry> _leases = [];
    private ITimer? _timer;
    private CancellationTokenRegistration _closing;
    private bool _isCompleted;
    private long _added;

    /// <summary>When the consumer's loop ended; null before that, and again after the holders of remaining leases were notified.</summary>
    private long? _leftAt;

    /// <summary>Cancelled when no lease can be extended or acked any more. All of them are then lost.</summary>
    public CancellationToken Closed { get; init; }

    /// <summary>Receives an exception that the timer's callback has thrown. All leases are then lost.</summary>
    public Action<Exception> Report { get; init; } = Guard.Report;

    public bool HasLeases
    {
        get
        {
            lock (_gate)
            {
                return _leases.Count > 0;
            }
        }
    }

    /// <summary>Starts to extend a lease that has just been granted.</summary>
    public void Add(LeaseToken token, ILeaseHolder holder, CancellationTokenSource? lost = null)
    {
        lock (_gate)
        {
            _leases.Add(token, new(new(holder), ++_added, time.GetTimestamp(), lost));
            if (_timer is null)
            {
                Start();
            }

            if (Closed.IsCancellationRequested)
            {
                LoseAll();
            }
        }
    }

    /// <summary>
    /// Registers a token source to cancel if the holder of a lease is garbage-collected. The application may have kept only the
    /// cancellation token.
    /// </summary>
    public void Watch(LeaseToken token, CancellationTokenSource lost)
    {
        lock (_gate)
        {
            if (_leases.TryGetValue(token, out var entry))
            {
                _leases[token] = entry with { Lost = lost };
            }
        }
    }

    /// <summary>Stops extending a lease, if it is still being extended. After this, its holder is not notified of a loss.</summary>
    public void Remove(LeaseToken token)
    {
        lock (_gate)
        {
            Forget(token);
            StopIfDone(_isCompleted);
        }
    }

    /// <summary>Records that the consumer will lease no more messages, so that the timer ends with the last lease.</summary>
    public void Complete()
    {
        lock (_gate)
        {
            _isCompleted = true;
            StopIfDone(isDone: true);
        }
    }

    /// <summary>Records that the consumer's loop has ended, and that the application is responsible for the remaining leases.</summary>
    /// <returns>Whether any leases remain.</returns>
    public bool Leave()
    {
        lock (_gate)
        {
            _leftAt = time.GetTimestamp();
            return _leases.Count > 0;
        }
    }

    /// <summary>Extends each lease that was granted or extended at least <paramref name="ageMin"/> ago.</summary>
    public Task RenewAsync(TimeSpan ageMin)
    {
        List<(LeaseToken Token, Entry Entry)>? due = null;
        lock (_gate)
        {
            foreach (var (token, entry) in _leases)
            {
                if (!entry.Holder.TryGetTarget(out _))
                {
                    Lose(token, entry);
                }
                else if (time.GetElapsedTime(entry.Since) >= ageMin)
                {
                    (due ??= []).Add((token, entry));
                }
            }
        }

        return due is null ? Task.CompletedTask : Task.WhenAll(due.Select(lease => RenewAsync(lease.Token, lease.Entry)));
    }

    private void Start()
    {
        // Do not capture the caller's execution context: it could keep a lease alive, and the extensions would appear in its trace.
        using var flow = ExecutionContext.SuppressFlow();
        var guard = new Guard(Fail);
        _timer = guard.CreateTimer(time, () => _ = OnTimerAsync(guard));
        _timer.Change(visibility / 3, Timeout.InfiniteTimeSpan);
        held?.Add(this);
        _closing = Guard.Unowned.Register(LoseAll, Closed);
    }

    /// <summary>Reports a failure of the timer, and marks all leases as lost, because nothing will extend them.</summary>
    private void Fail(Exception failure)
    {
        Report(failure);
        LoseAll();
    }

    private void LoseAll()
    {
        lock (_gate)
        {
            foreach (var (token, entry) in _leases)
            {
                Lose(token, entry);
            }

            StopIfDone(isDone: true);
        }
    }

    private void Lose(LeaseToken token, Entry entry)
    {
        if (entry.Holder.TryGetTarget(out var holder))
        {
            holder.OnLost();
        }
        else
        {
            _ = entry.Lost?.CancelAsync();
        }

        Forget(token);
    }

    /// <summary>
    /// Tells the holders of leases that are still held a visibility timeout after the consumer's loop has ended. The garbage collector may
    /// need hours to find a forgotten lease in its oldest generation.
    /// </summary>
    private void TellOutlived()
    {
        ILeaseHolder?[] holders = [];
        lock (_gate)
        {
            if (_leftAt is { } left && time.GetElapsedTime(left) >= visibility)
            {
                _leftAt = null;
                holders = [.. _leases.Values.Select(static entry => entry.Holder.TryGetTarget(out var holder) ? holder : null)];
            }
        }

        Array.ForEach(holders, static holder => holder?.OnOutlived());
    }

    private void StopIfDone(bool isDone)
    {
        if (isDone && _leases.Count == 0)
        {
            _timer?.Dispose();
            _timer = null;
            _closing.Unregister();
            held?.Remove(this);
        }
    }

    private void Forget(LeaseToken token)
    {
        if (_leases.Remove(token, out var entry))
        {
            entry.Holder.Dispose();
        }
    }

    private async Task OnTimerAsync(Guard guard)
    {
        // Also extend leases that are not due yet but are at least a sixth of the visibility timeout old, so that the timer fires less
        // often.
        await RenewAsync(visibility / 6).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        guard.Run(ScheduleNext);
    }

    private void ScheduleNext()
    {
        lock (_gate)
        {
            StopIfDone(isDone: true);
            if (_timer is not null)
            {
                var age = time.GetElapsedTime(_leases.Values.Min(static entry => entry.Since));
                var untilRetry = Math.Clamp((visibility - age).Ticks, TimeSpan.TicksPerMillisecond, visibility.Ticks / 10);
                _timer.Change(age < visibility / 3 ? (visibility / 3) - age : new(untilRetry), Timeout.InfiniteTimeSpan);
            }
        }

        TellOutlived();
    }

    private async Task RenewAsync(LeaseToken token, Entry renewed)
    {
        var asked = time.GetTimestamp();
        var status = await ExtendAsync(token, visibility - time.GetElapsedTime(renewed.Since)).ConfigureAwait(false);
        lock (_gate)
        {
            // A message that has gone back unseen can come again with the same token. The answer is then not about its new lease.
            if (!_leases.TryGetValue(token, out var entry) || entry.Number != renewed.Number)
            {
                return;
            }

            if (status == QueueStatus.Ok)
            {
                _leases[token] = entry with { Since = Math.Max(entry.Since, asked) };
            }
            else if (status is not null || time.GetElapsedTime(entry.Since) >= visibility)
            {
                Lose(token, entry);
            }
        }
    }

    /// <returns>The queue's reply; null if there was none in the remaining time of the lease.</returns>
    private async Task<QueueStatus?> ExtendAsync(LeaseToken token, TimeSpan left)
    {
        if (left <= TimeSpan.Zero)
        {
            return null;
        }

        using var late = new CancellationTokenSource(left, time);
        try
        {
            var extend = QueueOperation.Extend(queue, token, (uint)Math.Ceiling(visibility.TotalMilliseconds));
            return (await commands.ExecuteAsync(QueueCommand.Transact(extend), late.Token).ConfigureAwait(false)).Status;
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.NotFound)
        {
            // The lease is from before a restore or recovery of the cluster, or its queue is gone.
            return QueueStatus.LeaseLost;
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
        {
            // The extension got no reply. That includes a disposed client, because a lease can outlive its client.
            return null;
        }
    }

    /// <param name="Holder">Who has the lease.</param>
    /// <param name="Number">Unique among the leases of this renewer.</param>
    /// <param name="Since">The timestamp of its grant or last extension.</param>
    /// <param name="Lost">The source of the lease's Lost token; null if nobody has asked for that token.</param>
    private readonly record struct Entry(WeakGCHandle<ILeaseHolder> Holder, long Number, long Since, CancellationTokenSource? Lost);
}
