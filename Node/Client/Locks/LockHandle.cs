namespace Wetware.Client;

/// <summary>A lock that this process holds. It is renewed until it is released or disposed. Safe for concurrent use.</summary>
public sealed class LockHandle : IAsyncDisposable
{
    private readonly TicketStore _store;
    private readonly TimeProvider _time;
    private volatile bool _isReleased;

    internal LockHandle(TicketStore store, TicketKeeper keeper, TimeProvider time) => (_store, Keeper, _time) = (store, keeper, time);

    /// <summary>The claim, as other clients see it.</summary>
    public LockLease Lease => Keeper.Ticket.Lease;

    /// <summary>
    /// Greater than that of each earlier holder, and the same after a renewal. Send it with each write to another system, which must refuse
    /// a smaller token than one that it has seen.
    /// </summary>
    public ulong FencingToken => Lease.FencingToken;

    /// <summary>
    /// Cancelled before another can get the lock: at its release, or when four fifths of the time to live have passed without a renewal. A
    /// paused process notices that late, so writes also need the <see cref="FencingToken"/> or <c>QueueTransaction.ExpectLock</c>.
    /// </summary>
    public CancellationToken Lost => Keeper.Ended;

    /// <summary>Whether the lock is neither released nor lost. It reads the clock, so it is right at once after a pause.</summary>
    public bool IsHeld => Keeper.IsAlive;

    /// <summary>Why the last renewal has failed; null if it has not.</summary>
    public Exception? RenewalFailure => Keeper.Failure;

    internal TicketKeeper Keeper { get; }

    /// <summary>Cancels <see cref="Lost"/>, and passes the lock to the next waiter.</summary>
    /// <param name="cancellationToken">Stops waiting. The lock is then released, or expires.</param>
    /// <returns>False if the lock had expired or was released before.</returns>
    /// <exception cref="Core.WetwareException">No quorum answered. The lock expires.</exception>
    public async Task<bool> ReleaseAsync(CancellationToken cancellationToken = default)
    {
        await Keeper.StopAsync().ConfigureAwait(false);
        var existed = await _store.RemoveAsync(Lease.Id, cancellationToken).ConfigureAwait(false);
        _isReleased = true;
        return existed;
    }

    /// <summary>Releases the lock. It never throws: if the cluster does not answer within 5 seconds, the lock expires.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isReleased)
        {
            _isReleased = true;
            await Keeper.StopAsync().ConfigureAwait(false);
            await new LockWaiter(_store, _time).WithdrawAsync(Lease, Task.CompletedTask).ConfigureAwait(false);
        }
    }
}
