using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// Makes leases, delays and times to live expire on time. The replicated clock advances only with commands, so the leader proposes a tick
/// command when the next deadline is due, and none before. While work is overdue, it proposes one tick at a time, so that the commands of
/// clients can run between them. Safe for concurrent use.
/// </summary>
internal sealed class DueTimer : IDisposable
{
    /// <summary>The longest wait before the timer checks again, because the leader may have changed.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// After a tick command, the leader pauses for as long as the command took, up to this limit. So a backlog of expirations leaves time
    /// for clients, and slower followers keep up.
    /// </summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly RaftLoop _loop;
    private readonly RaftGroup _group;
    private readonly ITimer _timer;
    private readonly byte[] _tick;

    /// <summary>
    /// Guards changes of <see cref="_due"/>, <see cref="_set"/> and the timer, so that the Raft loop and the timer's thread see each
    /// other's changes.
    /// </summary>
    private readonly Lock _lock = new();

    /// <summary>When the next tick command is due, in milliseconds on the replicated clock; 0 if nothing waits to expire.</summary>
    private ulong _due;

    /// <summary>
    /// The replicated clock minus the Raft loop's clock, in milliseconds. After a restart, it is too low until the first new command.
    /// </summary>
    private ulong _zero;

    /// <summary>The time for which the timer is set; 0 for none.</summary>
    private ulong _set;

    /// <summary>The last term in which this node has committed a tick command.</summary>
    private Term _sentIn;

    /// <summary>Whether a tick command is in flight. Guarded by the lock.</summary>
    private bool _isSending;

    public DueTimer(RaftLoop loop, RaftGroup group)
    {
        _loop = loop;
        _group = group;
        var tick = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueCommand.Tick, session: 0, sequence: 0, tick);
        _tick = tick.WrittenSpan.ToArray();
        _timer = loop.Jobs.Guard.CreateTimer(loop.Time, () =>
            _ = loop.Jobs.WatchAsync("leases and delays", TickAsync(), CancellationToken.None)
        );
    }

    /// <summary>Sets the timer after a command. Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine)
    {
        // If the next expiry is far away, a tick is still due within two periods. That cap is rounded to a multiple of the period, so that
        // it does not change with each command. If nothing expires at all, NextDue is 0, and no tick is due.
        const ulong Period = Consensus.Proposals.DateKeeper.QuietMillisecondsMax;
        var due = Math.Min(machine.NextDue, ((machine.Clock / Period) + 2) * Period);
        Volatile.Write(ref _zero, machine.Clock - (ulong)_loop.Now);

        // Only this thread writes _due. If the timer fires meanwhile, it reads the same deadline and takes care of it.
        if (due == _due && (due == 0 || Volatile.Read(ref _set) != 0))
        {
            return;
        }

        lock (_lock)
        {
            _due = due;
            if (due != 0 && (_set == 0 || due < _set))
            {
                Wait(due);
            }
        }
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Sets the timer for a time on the replicated clock. The caller holds the lock.</summary>
    private void Wait(ulong due, TimeSpan pause = default)
    {
        _set = due;
        var wait = Math.Clamp(Left(due), (long)pause.TotalMilliseconds, (long)s_waitMax.TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(wait), Timeout.InfiniteTimeSpan);
    }

    private long Left(ulong due) => (long)(due - Volatile.Read(ref _zero) - (ulong)_loop.Now);

    private async Task TickAsync()
    {
        var status = _group.Status;
        lock (_lock)
        {
            if (_isSending)
            {
                return;
            }

            _set = 0;
            if (_due == 0)
            {
                return;
            }

            if (status.IsLeader && status.Term == _sentIn && Left(_due) > 0)
            {
                Wait(_due);
                return;
            }

            _isSending = status.IsLeader;
        }

        var start = _loop.Time.GetTimestamp();
        var outcome = status.IsLeader
            ? await _loop.ProposeAsync(_group.Id, _tick, s_timeout).ConfigureAwait(false)
            : Outcome.Dropped("this node is not the leader");
        lock (_lock)
        {
            if (status.IsLeader)
            {
                // Mark the timer as not set. It may have fired while the command was in flight, and that firing was ignored.
                _isSending = false;
                _set = 0;
            }

            if (outcome.Kind == OutcomeKind.Committed)
            {
                _sentIn = status.Term;
                if (_due != 0)
                {
                    var took = _loop.Time.GetElapsedTime(start);
                    Wait(_due, took < s_pauseMax ? took : s_pauseMax);
                }

                return;
            }

            // Check again later, because this node may become the leader. Keep a timer that a command has set meanwhile.
            if (_set == 0)
            {
                _timer.Change(s_retry, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
