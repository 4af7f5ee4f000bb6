using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>Takes a ticket of a lock, and waits until the lock is granted. A ticket that is lost meanwhile is replaced.</summary>
internal sealed class LockWaiter(TicketStore store, TimeProvider time)
{
    /// <summary>Returns the keeper of a ticket that holds the lock; null if the wait is over first.</summary>
    /// <param name="wanted">A ticket that is not stored. Each attempt gives it a new id.</param>
    /// <param name="wait">How long to wait for others.</param>
    /// <param name="cancellationToken">Gives up the place.</param>
    public async Task<TicketKeeper?> AcquireAsync(Ticket wanted, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait, time);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (sent, lease) = (time.GetTimestamp(), wanted.Lease with { Id = Guid.NewGuid().ToString("N") });
            var adding = store.AddAsync(wanted with { Lease = lease });
            var (keeper, isHeld) = (default(TicketKeeper), false);
            try
            {
                keeper = new TicketKeeper(store, await adding.WaitAsync(cancellationToken).ConfigureAwait(false), sent, time);
                isHeld = await AwaitGrantAsync(keeper, timeout.Token, cancellationToken).ConfigureAwait(false) && keeper.IsAlive;
                if (isHeld || keeper.IsAlive)
                {
                    return isHeld ? keeper : null;
                }
            }
            finally
            {
                if (!isHeld)
                {
                    await (keeper?.StopAsync() ?? Task.CompletedTask).ConfigureAwait(false);
                    await WithdrawAsync(lease, adding).ConfigureAwait(false);
                }
            }

            if (timeout.IsCancellationRequested)
            {
                var message = $"waited for lock '{lease.Name}', and could not renew the request within its time to live";
                throw new WetwareException(FailureReason.Unavailable, message, keeper.Failure);
            }
        }
    }

    /// <summary>Waits with a stored ticket, which others may wait with too. The ticket stays, whatever the result.</summary>
    /// <returns>The renewed ticket, or null if it is gone; and whether it has got the lock in time.</returns>
    public async Task<(Ticket? Ticket, bool IsHeld)> ResumeAsync(string id, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait, time);
        var (sent, found) = (time.GetTimestamp(), await store.FindAsync(id, cancellationToken).ConfigureAwait(false));
        if (await store.RenewAsync(found, cancellationToken).ConfigureAwait(false) is not { } ticket)
        {
            return default;
        }

        var keeper = new TicketKeeper(store, ticket, sent, time);
        try
        {
            var isHeld = await AwaitGrantAsync(keeper, timeout.Token, cancellationToken).ConfigureAwait(false);
            return keeper.IsAlive ? (await store.RenewAsync(keeper.Ticket, cancellationToken).ConfigureAwait(false), isHeld) : default;
        }
        finally
        {
            await keeper.StopAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Removes a ticket if the cluster answers soon. Otherwise, the attempt continues until the ticket has expired.</summary>
    /// <param name="lease">The ticket.</param>
    /// <param name="adding">The command that stores it. The removal must not overtake that.</param>
    public async Task WithdrawAsync(LockLease lease, Task adding)
    {
        await RemoveAsync().WaitAsync(LockLimits.ReleaseWaitMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task RemoveAsync()
        {
            await adding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            using var expired = new CancellationTokenSource(lease.TimeToLive, time);
            await ((Task)store.RemoveAsync(lease.Id, expired.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns false if the wait is over or the ticket is lost.</summary>
    public async Task<bool> AwaitGrantAsync(TicketKeeper keeper, CancellationToken timeout, CancellationToken cancellationToken)
    {
        // The timeout does not apply to the list, so that a free lock is acquired without any wait.
        using var alive = CancellationTokenSource.CreateLinkedTokenSource(keeper.Ended, cancellationToken);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(alive.Token, timeout);
        var (own, retry) = (keeper.Ticket, new Retry(LockLimits.RetryDelay, time));
        var ahead = (byte)(own.Permits <= LockLimits.WatchedMax ? 2 * own.Permits : 0);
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
                if (ahead > 0 && before.Count >= ahead)
                {
                    await AwaitPredecessorAsync(own, before, from, waiting.Token).ConfigureAwait(false);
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

    /// <summary>Waits for a removal among as many nearest predecessors as there are permits. No grant is possible before that.</summary>
    private async Task AwaitPredecessorAsync(Ticket own, Dictionary<string, Ticket> before, ulong from, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        using var others = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] watches = [.. before.Values.OrderByDescending(static one => one.Token).Take(own.Permits).Select(AwaitRemovalAsync)];
        var first = await Task.WhenAny(watches).ConfigureAwait(false);
        await others.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(watches).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);

        Task<bool> AwaitRemovalAsync(Ticket ticket) =>
            store.WatchAsync(ticket.Key, from, others.Token).AnyAsync(static change => change.Ticket is null, others.Token).AsTask();
    }

    /// <summary>Returns false if the tickets must be listed again.</summary>
    private async Task<bool> AwaitRemovalsAsync(Ticket own, Dictionary<string, Ticket> before, ulong from, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        // With one permit, only the removal of the predecessor can be the last one. So a release wakes one waiter, not all.
        var watched = own.Permits == 1 ? before.MaxBy(static other => other.Value.Token).Key : store.Prefix;
        await foreach (var (key, ticket) in store.WatchAsync(watched, from, stop).ConfigureAwait(false))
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
}
