using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>
/// Keeps a lease alive until it is stopped, by extending the lease after each third of its duration. If no extension succeeds for a whole
/// duration, the lease has expired and counts as lost.
/// </summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    private readonly IQueueCommands _session;
    private readonly QueueCommand _extend;
    private readonly TimeSpan _visibility;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _lost = new();
    private readonly Task _keeping;

    /// <summary>Starts to keep a new lease.</summary>
    /// <param name="session">Executes the commands that extend the lease.</param>
    /// <param name="queue">The queue of the leased message.</param>
    /// <param name="token">The lease.</param>
    /// <param name="visibilityMilliseconds">The duration of the lease from each extension on, in milliseconds; at least 3.</param>
    /// <param name="time">The clock that times the extensions.</param>
    public LeaseKeeper(IQueueCommands session, QueueId queue, LeaseToken token, uint visibilityMilliseconds, TimeProvider time)
    {
        Invariant.Check(visibilityMilliseconds >= 3 && token.Lease > 0);
        _session = session;
        _extend = QueueCommand.Transact(QueueOperation.Extend(queue, token, visibilityMilliseconds));
        _visibility = TimeSpan.FromMilliseconds(visibilityMilliseconds);
        _time = time;
        Lost = _lost.Token;
        _keeping = KeepAsync();
    }

    /// <summary>Cancelled when the lease is lost. Never cancelled once the keeper has stopped.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Stops extending the lease. It then expires unless a command ends it. Further calls have no effect.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(false);
    }

    private async Task KeepAsync()
    {
        var held = _time.GetTimestamp();
        try
        {
            while (true)
            {
                // Cancellation does not throw here. Most leases end during this wait, and an exception for each would be the keeper's main
                // cost.
                await Task.Delay(_visibility / 3, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (_stop.IsCancellationRequested)
                {
                    return;
                }

                var asked = _time.GetTimestamp();
                var status = await ExtendAsync(_visibility - _time.GetElapsedTime(held)).ConfigureAwait(false);
                if (status == QueueStatus.Ok)
                {
                    held = asked;
                }
                else if (status is not null || _time.GetElapsedTime(held) >= _visibility)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return;
        }

        // Runs on another thread, because the holder's reaction may stop this keeper, which waits for this task.
        _ = _lost.CancelAsync();
    }

    /// <summary>Extends the lease once.</summary>
    /// <param name="left">The remaining time of the lease.</param>
    /// <returns>The queue's reply; null if there was none in time.</returns>
    private async ValueTask<QueueStatus?> ExtendAsync(TimeSpan left)
    {
        if (left <= TimeSpan.Zero)
        {
            return null;
        }

        using var late = new CancellationTokenSource(left, _time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(late.Token, _stop.Token);
        try
        {
            return (await _session.ExecuteAsync(_extend, limit.Token).ConfigureAwait(false)).Status;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            // The lease is from before a restore or recovery of the cluster.
            return QueueStatus.LeaseLost;
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException)
        {
            // A failed call or a disposed client does not end the lease, so treat it like a missing reply.
            return null;
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            return null;
        }
    }
}
