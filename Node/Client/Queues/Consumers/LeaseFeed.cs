using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Leases the messages of one queue whenever a <see cref="HandlerPool"/> has room, until the consumer stops or a command fails. Its loop
/// does all waiting. An ack or a reply can start the next lease too, so that the lease shares a log entry with acks.
/// </summary>
/// <remarks>
/// Messages 1 and 2 are in one message group, so the lease of 1 drains the queue. The ack of 1 takes a lease along, and their entry makes 2
/// ready and leases it. So each message costs one entry, and no other consumer wakes. Lock order: the feed, then the pool.
/// </remarks>
internal sealed class LeaseFeed : IDisposable
{
    /// <summary>
    /// The most lease commands in flight. A consumer with a single handler has only one, because a retry can swap two commands, and its
    /// messages must stay in order.
    /// </summary>
    private const int InFlightMax = 2;

    /// <summary>
    /// How long a lease command can continue after the consumer was told to stop. A cancelled command would leave its messages leased.
    /// </summary>
    private static readonly TimeSpan s_lastLeaseMax = TimeSpan.FromSeconds(2);

    /// <summary>How often a blocked consumer checks whether another one has taken the message that needs an idle consumer.</summary>
    private static readonly TimeSpan s_blockedPause = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly MessageQueue _queue;
    private readonly HandlerPool _pool;
    private readonly CancellationTokenSource _late = new();

    /// <summary>The sources without a command in flight.</summary>
    private readonly Stack<LeaseSource> _idle = new();

    private Supply _supply;
    private ExceptionDispatchInfo? _failure;
    private bool _isPolling;

    /// <summary>The number of messages that the commands in flight ask for. Invariant: it is 0 exactly if there is no such command.</summary>
    private int _asked;

    /// <summary>Whether a command in flight has told the queue that the consumer holds nothing. No other command may overlap with it.</summary>
    private bool _claimsIdle;

    /// <summary>Whether an ack has followed the last lease command. It may have made the next message of a group ready.</summary>
    private bool _hasAcked;

    /// <summary>How many messages fit into one reply, by the sizes in the last one.</summary>
    private int _fitting = QueueLimits.LeaseCountMax;

    /// <summary>How long the feed has been <see cref="Supply.Blocked"/> since one of the consumer's leases last ended.</summary>
    private TimeSpan _blocked;

    public LeaseFeed(MessageQueue queue, HandlerPool pool)
    {
        _queue = queue;
        _pool = pool;
        for (var i = 0; i < Math.Min(InFlightMax, pool.Options.Concurrency); i++)
        {
            _idle.Push(new(queue, new() { Visibility = Visibility, JoinsAcks = true }));
        }
    }

    /// <summary>What the queue has for this consumer.</summary>
    private enum Supply : byte
    {
        /// <summary>Messages may be ready.</summary>
        Ready,

        /// <summary>The last lease has left no ready message. Only an ack or a long poll leads to the next.</summary>
        Drained,

        /// <summary>The next message must be leased alone, and the consumer holds others.</summary>
        Blocked,

        /// <summary>The consumer holds a message that was leased alone.</summary>
        Isolated,

        /// <summary>The pool's surplus is on its way back. A lease would overtake it, and break the order of the messages.</summary>
        Returning,
    }

    private TimeSpan Visibility => _pool.Options.Visibility;

    private bool IsEnding => _pool.IsStopping || _failure is not null;

    public void Dispose()
    {
        _late.Dispose();
        foreach (var source in _idle)
        {
            source.Dispose();
        }
    }

    /// <exception cref="WetwareException">A lease or a long poll has failed.</exception>
    public async Task RunAsync()
    {
        using var stopping = _pool.Guard.Register(() => _late.CancelAfter(s_lastLeaseMax), _pool.Stopping);
        using var polls = new CancellationTokenSource();
        _pool.Feed = this;
        while (!HasEnded())
        {
            if (Reserve(withAcks: false) is { } request)
            {
                LeaseAsync(request).Forget();
            }
            else if (TryBeginPoll())
            {
                _ = PollAsync(polls.Token);
            }
            else if (BeginPause() is { } reason)
            {
                await PauseAsync(reason).ConfigureAwait(false);
            }
            else
            {
                await _pool.ChangedAsync().ConfigureAwait(false);
            }
        }

        _pool.Feed = null;
        var failure = _failure;
        await polls.CancelAsync().ConfigureAwait(false);
        failure?.Throw();
    }

    /// <summary>Acks a message whose handler has returned, and leases the next ones in the same log entry if the pool has room.</summary>
    public ValueTask AckAsync(Lease lease)
    {
        if (Reserve(withAcks: true) is not { } request)
        {
            return lease.AckPooledAsync(CancellationToken.None);
        }

        var acks = lease.Binding.Commands.SenderOf(lease.Binding.Id.Group).Acks;
        acks.Cork();
        try
        {
            var acking = lease.AckPooledAsync(CancellationToken.None);
            LeaseAsync(request).Forget();
            return acking;
        }
        finally
        {
            acks.Uncork();
        }
    }

    private bool HasEnded()
    {
        lock (_gate)
        {
            return IsEnding && _asked == 0;
        }
    }

    /// <summary>Reserves room for a lease command, which the caller must send; null if none is due.</summary>
    private Request? Reserve(bool withAcks)
    {
        lock (_gate)
        {
            _hasAcked |= withAcks;
            var isDue = _supply == Supply.Ready || (_supply == Supply.Drained && withAcks && _asked == 0 && _pool.CanReturn);
            if (!isDue || IsEnding || _claimsIdle || _idle.Count == 0 || _pool.RoomBeside(_asked) is not (> 0 and var room))
            {
                return null;
            }

            var count = Math.Min(room, _fitting);
            var isRounded = _pool.Options.FixedPrefetch is null && count > _pool.Options.Concurrency;
            var request = new Request(_idle.Pop(), isRounded ? LeaseSource.Round(count) : count, NextSharing());
            _asked += request.Count;
            _claimsIdle = request.Sharing != LeaseSharing.Busy;
            _hasAcked = false;
            return request;
        }
    }

    private LeaseSharing NextSharing()
    {
        if (_pool.IsSerial)
        {
            return LeaseSharing.Batch;
        }

        // After being blocked for a visibility timeout, lease as if idle, so that a hung handler cannot stop the queue.
        var isIdle = _asked == 0 && (_pool.Held == 0 || (_blocked >= Visibility && _pool.CanStartAlone));
        return isIdle ? LeaseSharing.Idle : LeaseSharing.Busy;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask LeaseAsync(Request first)
    {
        for (Request? next = first; next is { } request; )
        {
            try
            {
                var reply = await request.Source.LeaseAsync(request.Count, request.Sharing, _late.Token).ConfigureAwait(false);
                for (var i = 0; i < reply.Damaged.Count; i++)
                {
                    _pool.Report(reply.Damaged[i]);
                }

                next = Accept(request, reply);
            }
            catch (Exception failure)
            {
                next = null;
                lock (_gate)
                {
                    _failure ??= ExceptionDispatchInfo.Capture(failure);
                    Release(request);
                }
            }

            _pool.Signal();
        }
    }

    /// <summary>Gives the messages of a reply to the pool, and reserves the next command if that is due.</summary>
    private Request? Accept(Request request, LeasedBatch reply)
    {
        lock (_gate)
        {
            _pool.HasLeased = true;
            _pool.Add(request.Source, reply);
            _supply = reply switch
            {
                { Hint: LeaseHint.NeedsIdleConsumer } => Supply.Blocked,
                { Messages: [{ IsAlone: true }] } => Supply.Isolated,
                { Hint: LeaseHint.Drained } or { Messages.Count: 0 } => Supply.Drained,
                { Hint: LeaseHint.None } when reply.Messages.Count < request.Count => Supply.Drained,
                _ => Supply.Ready,
            };
            _blocked = _supply == Supply.Blocked ? _blocked : TimeSpan.Zero;
            _fitting = reply.Fitting;
            Release(request);
            return Reserve(_hasAcked);
        }
    }

    private void Release(Request request)
    {
        _idle.Push(request.Source);
        _asked -= request.Count;
        _claimsIdle = false;
        Invariant.Check(_asked >= 0);
    }

    private bool TryBeginPoll()
    {
        lock (_gate)
        {
            var isDue = _supply == Supply.Drained && !_isPolling && _asked == 0 && !IsEnding && _pool.RoomBeside(asked: 0) > 0;
            _isPolling |= isDue;
            return isDue;
        }
    }

    private async Task PollAsync(CancellationToken stop)
    {
        ExceptionDispatchInfo? failure = null;
        try
        {
            await _queue.RestAsync(stop).ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            failure = ExceptionDispatchInfo.Capture(thrown);
        }

        lock (_gate)
        {
            // A lease in flight may take the message. If it does not, the next poll returns at once.
            _supply = _supply == Supply.Drained && _asked == 0 ? Supply.Ready : _supply;
            _isPolling = false;
            _failure ??= failure;
        }

        _pool.Signal();
    }

    /// <summary>Returns why the loop must do something else before the next lease; null if it need not, or a command is in flight.</summary>
    private Supply? BeginPause()
    {
        lock (_gate)
        {
            if (_asked > 0 || IsEnding)
            {
                return null;
            }

            _supply = _pool.HasSurplus && _supply != Supply.Isolated ? Supply.Returning : _supply;
            return _supply is Supply.Ready or Supply.Drained ? null : _supply;
        }
    }

    private async Task PauseAsync(Supply reason)
    {
        if (reason == Supply.Returning)
        {
            await _pool.ReturnWaitingAsync(Visibility).WaitAsync(_late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (reason == Supply.Isolated)
        {
            await _pool.WaitIdleAsync(Visibility, _pool.Stopping).ConfigureAwait(false);
        }
        else
        {
            var held = _pool.Held;
            var pause = Visibility < s_blockedPause ? Visibility : s_blockedPause;
            await _pool.WaitIdleAsync(pause, _pool.Stopping).ConfigureAwait(false);
            _blocked = _pool.Held < held ? TimeSpan.Zero : _blocked + pause;
        }

        lock (_gate)
        {
            _supply = Supply.Ready;
        }
    }

    private readonly record struct Request(LeaseSource Source, int Count, LeaseSharing Sharing);
}
