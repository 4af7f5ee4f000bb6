using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Creates a ticket (a key that marks a place in the lock's queue), and waits until the lock is granted. A ticket that is lost meanwhile is
/// replaced.
/// </summary>
internal sealed class LockWaiter(TicketStore store, TimeProvider time)
{
    /// <summary>Whether the command that creates a ticket is in flight. The removal of that ticket must not overtake the command.</summary>
    private bool _isAdding;

    /// <summary>
    /// Signals that the command that creates a ticket has ended. It is allocated only when a removal must wait for that command. The
    /// removal sets this field and then reads <c>_isAdding</c>; the creator clears <c>_isAdding</c> and then reads this field. Both use a
    /// memory fence, so the signal cannot be missed.
    /// </summary>
    private TaskCompletionSource? _added;

    public TicketStore Store => store;

    /// <summary>Waits for the lock, and returns the object that keeps renewing the granted ticket; null if the wait timed out.</summary>
    /// <param name="options">The options of the ticket. Each attempt gives it a new id.</param>
    /// <param name="wait">How long to wait for others.</param>
    /// <param name="cancellationToken">Stops waiting, and gives up the place in the queue.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<TicketKeeper?> AcquireAsync(LockOptions options, TimeSpan wait, CancellationToken cancellationToken)
    {
        var limit = wait == Timeout.InfiniteTimeSpan ? wait : wait + options.Timeout + (store.Owner?.UntilFounding ?? default);
        using var deadline = new Deadline(limit, time, cancellationToken);
        using var waiting = new Deadline(wait == TimeSpan.Zero ? Timeout.InfiniteTimeSpan : wait, time, CancellationToken.None);
        var timeout = wait == TimeSpan.Zero ? new CancellationToken(canceled: true) : waiting.Token;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var sent = time.GetTimestamp();
            var id = Guid.NewGuid().ToString("N");
            TicketKeeper? keeper = null;
            var isHeld = false;
            try
            {
                keeper = new(store, await AddAsync(id, options).WaitAsync(deadline.Token).ConfigureAwait(false), sent, time);
                var isGranted =
                    await store.IsOnlyAsync(id, deadline.Token).ConfigureAwait(false)
                    || await AwaitGrantAsync(keeper, timeout, deadline.Token).ConfigureAwait(false);
                isHeld = isGranted && keeper.IsAlive;
                if (isHeld || keeper.IsAlive)
                {
                    return isHeld ? keeper : null;
                }
            }
            catch (OperationCanceledException late) when (deadline.IsOver)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var message = $"waited {limit.TotalSeconds:0.#} s for lock '{store.Name}', and no quorum has answered";
                throw new WetwareException(FailureReason.Unavailable, message, late.InnerException);
            }
            finally
            {
                if (!isHeld)
                {
                    await (keeper?.StopAsync() ?? Task.CompletedTask).ConfigureAwait(false);
                    var stop = cancellationToken.IsCancellationRequested ? CancellationToken.None : deadline.Token;
                    await WithdrawAsync(id, options.TimeToLive, stop).ConfigureAwait(false);
                }
            }

            if (timeout.IsCancellationRequested)
            {
                var message = $"waited for lock '{store.Name}', and could not renew the request within its time to live";
                throw new WetwareException(FailureReason.Unavailable, message, keeper.Failure);
            }
        }
    }

    /// <summary>
    /// Removes a ticket, but waits only briefly for the answer. The removal continues in the background, at most until the ticket has
    /// expired.
    /// </summary>
    /// <param name="id">The ticket.</param>
    /// <param name="timeToLive">The ticket's time to live, after which a removal is pointless.</param>
    /// <param name="stop">Ends the wait, but not the removal.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask WithdrawAsync(string id, TimeSpan timeToLive, CancellationToken stop)
    {
        using var soon = new Deadline(LockLimits.ReleaseWaitMax, time, stop);
        try
        {
            await RemoveAsync(id, timeToLive).WaitAsync(soon.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            // The ticket is no longer renewed, so it expires.
        }
    }

    /// <summary>Waits until the keeper's ticket holds the lock. Returns false if the wait times out or the ticket is lost.</summary>
    public async Task<bool> AwaitGrantAsync(TicketKeeper keeper, CancellationToken timeout, CancellationToken cancellationToken)
    {
        // The timeout does not apply to listing the tickets, so a free lock is acquired even with a wait of zero.
        using var alive = CancellationTokenSource.CreateLinkedTokenSource(keeper.Ended, cancellationToken);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(alive.Token, timeout);
        var (own, retry) = (keeper.Ticket, new Retry(LockLimits.RetryDelay, time));

        // List at least two predecessors: for a lock with one permit, the second shows whether the removal of the nearest one grants the
        // lock.
        var ahead = (ushort)(own.Permits <= QueueLimits.TicketsAheadMax ? Math.Max(2, own.Permits) : 0);
        for (var isListed = false; ; isListed = false)
        {
            try
            {
                alive.Token.ThrowIfCancellationRequested();
                var (tickets, from) = await store.ListAsync(own.Token, ahead, alive.Token).ConfigureAwait(false);
                isListed = true;
                if (!tickets.ContainsKey(own.Key))
                {
                    await keeper.StopAsync().ConfigureAwait(false);
                    return false;
                }

                var before = tickets.Where(other => other.Value.Token < own.Token).ToDictionary(StringComparer.Ordinal);
                if (ahead == own.Permits && before.Count == ahead)
                {
                    await AwaitTurnAsync(own, before, from, waiting.Token).ConfigureAwait(false);
                }
                else if (IsGranted(own, before) || await AwaitRemovalsAsync(own, before, from, waiting.Token).ConfigureAwait(false))
                {
                    return true;
                }
            }
            catch (OperationCanceledException) when (isListed ? waiting.IsCancellationRequested : alive.IsCancellationRequested)
            {
                cancellationToken.ThrowIfCancellationRequested();
                return false;
            }
            catch (WetwareException failure) when (failure.IsTransient && !timeout.IsCancellationRequested)
            {
                await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Waits until a permit may be free. A node that supports filtered watches ends the watch at that moment. Any other node sends all
    /// changes; then the wait ends when one of the nearest predecessors is removed, since no grant is possible before that.
    /// </summary>
    private async Task AwaitTurnAsync(Ticket own, Dictionary<string, Ticket> nearest, ulong from, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        await store
            .WatchAsync(store.Prefix, from, (own.Token, (ushort)own.Permits), stop)
            .AnyAsync(change => change.Ticket is null && nearest.ContainsKey(change.Key), stop)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Watches the removal of earlier tickets. Returns true if the lock is granted, and false if the tickets must be listed again.
    /// </summary>
    private async Task<bool> AwaitRemovalsAsync(Ticket own, Dictionary<string, Ticket> before, ulong from, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        // With one permit, the lock cannot be granted before the nearest predecessor is removed, so only that ticket is watched. A release
        // then wakes one waiter, not all.
        var watched = own.Permits == 1 ? before.MaxBy(static other => other.Value.Token).Key : store.Prefix;
        await foreach (var (key, ticket) in store.WatchAsync(watched, from, window: default, stop).ConfigureAwait(false))
        {
            if (ticket is null && before.Remove(key) && (own.Permits == 1 || IsGranted(own, before)))
            {
                return IsGranted(own, before);
            }
        }

        return false;
    }

    private static bool IsGranted(Ticket own, Dictionary<string, Ticket> before) =>
        before.Count < own.Permits && Ticket.HoldersOf(before.Values.Append(own)).Count > before.Count;

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<bool> RemoveAsync(string id, TimeSpan timeToLive)
    {
        if (Volatile.Read(ref _isAdding))
        {
            var added = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Exchange(ref _added, added);
            await (Volatile.Read(ref _isAdding) ? added.Task : Task.CompletedTask).ConfigureAwait(false);
        }

        using var expired = new Deadline(timeToLive, time, CancellationToken.None);
        return await store.RemoveAsync(id, expired.Token).ConfigureAwait(false);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Ticket> AddAsync(string id, LockOptions options)
    {
        _isAdding = true;
        try
        {
            return await store.AddAsync(id, options).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Exchange(ref _isAdding, false);
            Volatile.Read(ref _added)?.TrySetResult();
        }
    }
}
