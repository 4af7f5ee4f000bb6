using System.Runtime.CompilerServices;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>A lock that this process holds. It is renewed until it is released or disposed. Safe for concurrent use.</summary>
public sealed class LockHandle : ILockHandle
{
    private readonly LockWaiter _waiter;
    private volatile bool _isReleased;

    internal LockHandle(LockWaiter waiter, TicketKeeper keeper) => (_waiter, Keeper) = (waiter, keeper);

    /// <summary>The lease on the lock, as other clients see it.</summary>
    public LockLease Lease => Keeper.Ticket.Lease;

    /// <summary>
    /// A number that is greater than the token of every earlier holder, and does not change on renewal. Send it with each write to another
    /// system. That system must refuse a token that is smaller than the highest it has seen.
    /// </summary>
    public ulong FencingToken => Lease.FencingToken;

    /// <summary>
    /// Cancelled before another client can get the lock: at its release, or when four fifths of the time to live have passed without a
    /// renewal. A paused process notices that late, so writes also need the <see cref="FencingToken"/> or
    /// <c>QueueTransaction.ExpectLock</c>.
    /// </summary>
    public CancellationToken Lost => Keeper.Ended;

    /// <summary>
    /// Whether the lock is neither released nor lost. It reads the clock, so it is accurate immediately after a process pause, before any
    /// timer has fired.
    /// </summary>
    public bool IsHeld => Keeper.IsAlive;

    /// <summary>Why the last renewal has failed; null if it has not.</summary>
    public Exception? RenewalFailure => Keeper.Failure;

    internal TicketKeeper Keeper { get; }

    /// <summary>Cancels <see cref="Lost"/>, and passes the lock to the next waiter.</summary>
    /// <param name="cancellationToken">Stops waiting. The release may still take effect; otherwise the lock expires.</param>
    /// <returns>False if the lock had expired or was released before.</returns>
    /// <exception cref="Core.WetwareException">No quorum answered. The lock expires.</exception>
    public Task<bool> ReleaseAsync(CancellationToken cancellationToken = default) => RemoveAsync(cancellationToken).AsTask();

    /// <summary>Releases the lock. It never throws: if the cluster does not answer within 5 seconds, the lock expires.</summary>
    public ValueTask DisposeAsync() => _isReleased ? default : WithdrawAsync().Preserve();

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<bool> RemoveAsync(CancellationToken cancellationToken)
    {
        await Keeper.StopAsync().ConfigureAwait(false);
        var existed = await _waiter.Store.RemoveAsync(Lease.Id, cancellationToken).ConfigureAwait(false);
        _isReleased = true;
        return existed;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask WithdrawAsync()
    {
        _isReleased = true;
        await Keeper.StopAsync().ConfigureAwait(false);
        await _waiter.WithdrawAsync(Lease.Id, Lease.TimeToLive, CancellationToken.None).ConfigureAwait(false);
    }
}
