using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Ends leases, delays and times to live on time. The replicated clock advances only with commands, so the leader sends one when the next
/// of them ends, and none before. Safe for concurrent use.
/// </summary>
internal sealed class DueTimer : IDisposable
{
    /// <summary>The longest wait before the leader checks again. It can be a new one.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly RaftLoop _loop;
    private readonly RaftGroup _group;
    private readonly ITimer _timer;
    private readonly byte[] _tick;

    /// <summary>When the next lease or delay ends; 0 if there is none.</summary>
    private ulong _due;

    /// <summary>The replicated clock at the start of this machine's one. It is too low from a restart until the first command.</summary>
    private ulong _zero;

    /// <summary>The time for which the timer is set; 0 for none.</summary>
    private ulong _set;

    /// <summary>The last term in which this node has sent a command.</summary>
    private Term _sentIn;

    public DueTimer(RaftLoop loop, RaftGroup group)
    {
        (_loop, _group) = (loop, group);
        var tick = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueCommand.Tick, session: 0, sequence: 0, tick);
        _tick = tick.WrittenSpan.ToArray();
        _timer = TimeProvider.System.CreateTimer(_ => _ = TickAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sets the timer after a command. Must be called on the machine's thread.</summary>
    public void Observe(QueueMachine machine)
    {
        var due = machine.NextDue;
        Volatile.Write(ref _due, due);
        Volatile.Write(ref _zero, machine.Clock - (ulong)Environment.TickCount64);
        var set = Volatile.Read(ref _set);
        if (due == 0 || (set != 0 && set <= due))
        {
            return;
        }

        Wait(due);
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Sets the timer for a time on the replicated clock.</summary>
    private void Wait(ulong due)
    {
        Volatile.Write(ref _set, due);
        var wait = Math.Clamp(Left(due), 0, (long)s_waitMax.TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(wait), Timeout.InfiniteTimeSpan);
    }

    private long Left(ulong due) => (long)(due - Volatile.Read(ref _zero) - (ulong)Environment.TickCount64);

    private async Task TickAsync()
    {
        Volatile.Write(ref _set, 0);
        var due = Volatile.Read(ref _due);
        if (due == 0)
        {
            return;
        }

        var status = _group.Status;
        if (status.IsLeader && status.Term == _sentIn && Left(due) > 0)
        {
            Wait(due);
            return;
        }

        var outcome = status.IsLeader
            ? await _loop.ProposeAsync(_group.Id, _tick, s_timeout).ConfigureAwait(false)
            : Outcome.Dropped("this node is not the leader");
        if (outcome.Kind == OutcomeKind.Committed)
        {
            // The command itself has set the timer again if something is still due.
            _sentIn = status.Term;
        }
        else
        {
            // This node can become the leader.
            _timer.Change(s_retry, Timeout.InfiniteTimeSpan);
        }
    }
}
