using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// Renews a ticket (the key that stands for a holder or waiter of a lock) until it is released or lost. Invariant: <see cref="Ended"/> is
/// cancelled before the ticket can expire. The cluster counts the time to live from the commit of a renewal, while this class gives the
/// ticket up after four fifths of that time, counted from before the renewal was sent. Safe for concurrent use.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "Users keep its token after the end, and it has no timer or wait handle.")]
internal sealed class TicketKeeper
{
    private static readonly GuardedCancellation<TicketKeeper> s_close = new(Guard.Unowned, static keeper => keeper.Close());
    private static readonly GuardedCancellation<TicketKeeper> s_keep = new(Guard.Unowned, static keeper => _ = keeper.KeepAsync());

    private readonly TicketStore _store;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _ended = new();
    private readonly CancellationTokenRegistration _closing;

    /// <summary>The timer that starts the renewals. Most locks are released before it fires, and so never start the renewal loop.</summary>
    private readonly Deadline _firstRenewal;
    private bool _isStopped;
    private volatile Ticket _ticket;
    private volatile Exception? _failure;
    private volatile bool _isInDoubt;

    /// <summary>When the last successful write was sent.</summary>
    private long _sent;

    /// <param name="store">The tickets of the lock.</param>
    /// <param name="ticket">A stored ticket.</param>
    /// <param name="sent">A timestamp taken before the command that stored or last renewed the ticket was sent.</param>
    /// <param name="time">The clock.</param>
    public TicketKeeper(TicketStore store, Ticket ticket, long sent, TimeProvider time)
    {
        (_store, _ticket, _sent, _time) = (store, ticket, sent, time);
        store.Held?.Add(this);
        _closing = s_close.Register(this, store.Owner?.Ended ?? default);
        _firstRenewal = new(Positive(UntilRenewal), time, CancellationToken.None);
        s_keep.Register(this, _firstRenewal.Token);
    }

    public Ticket Ticket => _ticket;

    /// <summary>Whether a renewal without a reply may have changed the revision of the ticket.</summary>
    public bool IsInDoubt => _isInDoubt;

    public CancellationToken Ended => _ended.Token;

    /// <summary>Why the last renewal has failed; null if it has not.</summary>
    public Exception? Failure => _failure;

    /// <summary>
    /// Whether the ticket is neither released nor lost. It reads the clock, because timers are late after a pause of the process. Once
    /// false, it stays false.
    /// </summary>
    public bool IsAlive
    {
        get
        {
            if (Left <= TimeSpan.Zero)
            {
                _ = _ended.CancelAsync();
            }

            return !Ended.IsCancellationRequested;
        }
    }

    /// <summary>The time until the ticket counts as lost, unless it is renewed.</summary>
    public TimeSpan Left => (_ticket.Lease.TimeToLive * 4 / 5) - Age;

    private TimeSpan UntilRenewal => (_ticket.Lease.TimeToLive / 3) - Age;

    private TimeSpan Age => _time.GetElapsedTime(Volatile.Read(ref _sent));

    /// <summary>Stops the renewals, and waits for the callbacks of <see cref="Ended"/>, so that linked tokens are cancelled too.</summary>
    public async Task StopAsync()
    {
        if (!Interlocked.Exchange(ref _isStopped, true))
        {
            _closing.Unregister();
            _firstRenewal.Dispose();
        }

        await _ended.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Tries one renewal. If the ticket is gone, <c>Ended</c> is cancelled.</summary>
    /// <returns>Whether the ticket was renewed.</returns>
    public async Task<bool> RenewAsync()
    {
        var sent = _time.GetTimestamp();
        _isInDoubt = true;
        try
        {
            if (await _store.RenewAsync(_ticket, Ended).ConfigureAwait(false) is { } renewed)
            {
                (_ticket, _failure) = (renewed, null);
                _isInDoubt = false;
                Volatile.Write(ref _sent, sent);
                return true;
            }

            _failure = new WetwareException(FailureReason.Conflict, "its key has expired or was deleted");
            _ = _ended.CancelAsync();
        }
        catch (Exception failure) when (failure is WetwareException or ObjectDisposedException)
        {
            // A handle can outlive its client.
            _failure = failure;
        }
        catch (OperationCanceledException) when (Ended.IsCancellationRequested)
        {
            _failure ??= new WetwareException(FailureReason.TimedOut, "the cluster has not answered in time");
        }

        return false;
    }

    private static TimeSpan Positive(TimeSpan time) => TimeSpan.FromMilliseconds(Math.Max(1, time.TotalMilliseconds));

    private async Task WatchDeadlineAsync()
    {
        while (IsAlive)
        {
            await DelayAsync(Left).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Close()
    {
        _failure = new WetwareException(FailureReason.Closed, "its node has stopped, or its client is disposed");
        _ = _ended.CancelAsync();
    }

    private async Task KeepAsync()
    {
        var retry = new Retry(LockLimits.RetryDelay, _time);
        _ = WatchDeadlineAsync();
        while (IsAlive)
        {
            var pause = await RenewAsync().ConfigureAwait(false) ? DelayAsync(UntilRenewal) : retry.DelayAsync(Ended);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _closing.Unregister();
    }

    private Task DelayAsync(TimeSpan time) => Task.Delay(Positive(time), _time, Ended);
}
