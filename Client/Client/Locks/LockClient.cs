using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// Locks, counting semaphores and leader elections, through any node. Waiters get a lock in the order of their requests. A lock is not
/// reentrant. It is stored in the keys <c>locks/NAME/*</c>, which the session must be able to read and write. Safe for concurrent use.
/// </summary>
public sealed class LockClient : ILockClient
{
    private readonly ILockKeys _keys;
    private readonly TimeProvider _time;
    private readonly GroupId _group;

    internal LockClient(ILockKeys keys, TimeProvider time, GroupId group = default) =>
        (_keys, _time, _group) = (keys, time, group == default ? Protocol.Members.GroupInfo.First : group);

    /// <summary>
    /// Returns a client for the locks of a placement group (a shard). Each group has its own locks. The default is group 1.
    /// </summary>
    public LockClient In(GroupId group) => new(_keys, _time, group);

    /// <summary>Waits until the caller holds a lock.</summary>
    /// <param name="name">1 to 512 bytes of UTF-8.</param>
    /// <param name="options">The time to live, and the number of permits; the defaults if null.</param>
    /// <param name="cancellationToken">Stops waiting. It does not release the acquired lock.</param>
    /// <returns>Dispose it to release the lock.</returns>
    /// <exception cref="WetwareException">An option is invalid, the policy denies the lock, or no quorum answered.</exception>
    public Task<LockHandle> AcquireAsync(string name, LockOptions? options = null, CancellationToken cancellationToken = default) =>
        TryAcquireAsync(name, Timeout.InfiniteTimeSpan, options, cancellationToken)!;

    /// <summary>Acquires a lock, waiting at most <paramref name="wait"/> for other holders to release it.</summary>
    /// <param name="name">1 to 512 bytes of UTF-8.</param>
    /// <param name="wait">How long to wait for others: from zero to 49 days, or infinite.</param>
    /// <param name="options">The time to live, and the number of permits; the defaults if null.</param>
    /// <param name="cancellationToken">Stops waiting. It does not release the acquired lock.</param>
    /// <returns>Null if the wait timed out. Otherwise, dispose it to release the lock.</returns>
    /// <exception cref="WetwareException">An option is invalid, the policy denies the lock, or no quorum answered within the wait and <see cref="LockOptions.Timeout"/>.</exception>
    public Task<LockHandle?> TryAcquireAsync(
        string name,
        TimeSpan wait = default,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => TakeAsync<LockHandle>(name, wait, options, cancellationToken).AsTask();

    /// <summary>
    /// Acquires a lock that is not renewed automatically, for a caller outside this process, such as an HTTP client. The time to live
    /// starts when the lock is granted. Any client can then call <see cref="RenewAsync"/> and <see cref="ReleaseAsync"/>.
    /// </summary>
    /// <returns>Null if the wait timed out.</returns>
    /// <inheritdoc cref="TryAcquireAsync" path="/param|/exception"/>
    public async Task<LockLease?> TryLeaseAsync(
        string name,
        TimeSpan wait = default,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        if (await TryAcquireAsync(name, wait, options, cancellationToken).ConfigureAwait(false) is not { } handle)
        {
            return null;
        }

        try
        {
            await handle.Keeper.StopAsync().ConfigureAwait(false);
            return (await StoreOf(name).RenewAsync(handle.Keeper.Ticket, cancellationToken).ConfigureAwait(false))?.Lease
                ?? throw new WetwareException(FailureReason.Unavailable, $"lock '{name}' has expired before the cluster confirmed it");
        }
        catch
        {
            await handle.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Renews a lease, which restarts its time to live. To be safe, measure the new expiry from the moment before this call.
    /// </summary>
    /// <param name="name">The name of the lock.</param>
    /// <param name="id">The <see cref="LockLease.Id"/>.</param>
    /// <param name="cancellationToken">Stops waiting. The lease may have been renewed.</param>
    /// <returns>The lease, with the same fencing token.</returns>
    /// <exception cref="WetwareException">The lease has expired or was released (a conflict), or no quorum answered.</exception>
    public async Task<LockLease> RenewAsync(string name, string id, CancellationToken cancellationToken = default)
    {
        var store = StoreOf(name);
        var ticket = await store.FindAsync(id, cancellationToken).ConfigureAwait(false);
        return (await store.RenewAsync(ticket, cancellationToken).ConfigureAwait(false))?.Lease ?? throw LockConditions.Lost(name);
    }

    /// <summary>Ends a lease, and passes the lock to the next waiter. A handle of that lease notices it only at its next renewal.</summary>
    /// <param name="name">The name of the lock.</param>
    /// <param name="id">The <see cref="LockLease.Id"/>.</param>
    /// <param name="cancellationToken">Stops waiting. The lease may have ended.</param>
    /// <returns>False if it had expired or was released before.</returns>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public Task<bool> ReleaseAsync(string name, string id, CancellationToken cancellationToken = default) =>
        StoreOf(name).RemoveAsync(id, cancellationToken).AsTask();

    /// <summary>Who holds a lock, the oldest first; empty if it is free.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<IReadOnlyList<LockLease>> GetHoldersAsync(string name, CancellationToken cancellationToken = default)
    {
        var (tickets, _) = await StoreOf(name).ListAsync(cancellationToken).ConfigureAwait(false);
        return Ticket.HoldersOf(tickets.Values).ConvertAll(static ticket => ticket.Lease);
    }

    /// <summary>The election with a name. Its leader is the holder of the lock with that name.</summary>
    /// <exception cref="WetwareException">The name is too long.</exception>
    public LeaderElection Election(string name) => new(this, name);

    Task<ILockHandle> ILockClient.AcquireAsync(string name, LockOptions? options, CancellationToken cancellationToken) =>
        TakeAsync<ILockHandle>(name, Timeout.InfiniteTimeSpan, options, cancellationToken).AsTask()!;

    Task<ILockHandle?> ILockClient.TryAcquireAsync(string name, TimeSpan wait, LockOptions? options, CancellationToken cancellationToken) =>
        TakeAsync<ILockHandle>(name, wait, options, cancellationToken).AsTask();

    internal IdempotentLeases WithIdempotencyKey(string name, string key) => new(_keys, _time, _group, name, key);

    internal TicketStore StoreOf(string name) => new(_keys, _group, name);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<THandle?> TakeAsync<THandle>(string name, TimeSpan wait, LockOptions? options, CancellationToken stop)
        where THandle : class, ILockHandle
    {
        options ??= LockOptions.Default;
        options.Validate();
        if (wait != Timeout.InfiniteTimeSpan && (wait < TimeSpan.Zero || wait > LockLimits.WaitMax))
        {
            throw new WetwareException(FailureReason.Invalid, "the wait for a lock must be from zero to 49 days, or infinite");
        }

        var waiter = new LockWaiter(StoreOf(name), _time);
        return await waiter.AcquireAsync(options, wait, stop).ConfigureAwait(false) is { } keeper
            ? new LockHandle(waiter, keeper) as THandle
            : null;
    }
}
