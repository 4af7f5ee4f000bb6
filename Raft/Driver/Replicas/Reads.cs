using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// Holds each read until it is linearizable: the leader has named its commit index after the read began, and this member has applied that
/// index. Reads that arrive while the leader is being asked share the next question.
/// </summary>
/// <param name="node">The Raft core.</param>
/// <param name="firstQuestion">A random start for the numbers of the questions, because an answer to an earlier life can still arrive.</param>
internal sealed class Reads(RawNode node, ulong firstQuestion)
{
    private readonly Queue<(LogIndex Index, IRequest Read)> _confirmed = new();
    private Queue<IRequest> _waiting = new();
    private Queue<IRequest> _asked = new();
    private ulong _question = firstQuestion;
    private NodeId _askedLeader;
    private int _silentTicks;

    public bool IsIdle => _waiting.Count == 0 && _asked.Count == 0 && _confirmed.Count == 0;

    /// <summary>Whether <see cref="Ask"/> would ask.</summary>
    public bool HasWork
    {
        get
        {
            var leader = node.SoftState.Leader;
            if (leader == NodeId.None)
            {
                return false;
            }

            return _asked.Count == 0 ? _waiting.Count > 0 : leader != _askedLeader || _silentTicks >= DriverLimits.RetryTicks;
        }
    }

    public void Add(IRequest read) => _waiting.Enqueue(read);

    public void Ask()
    {
        if (!HasWork)
        {
            return;
        }

        // A repeated question keeps its number and its reads. A newer read must not join them, because the first answer may be older.
        if (_asked.Count == 0)
        {
            (_asked, _waiting) = (_waiting, _asked);
            _question++;
        }

        _askedLeader = node.SoftState.Leader;
        _silentTicks = 0;
        node.ReadIndex(_question);
    }

    public void Confirm(ReadOnlySpan<ReadState> answers)
    {
        foreach (var answer in answers)
        {
            while (answer.Context == _question && _asked.TryDequeue(out var read))
            {
                _confirmed.Enqueue((answer.Index, read));
            }
        }
    }

    /// <summary>Runs the next read, if the state is new enough for it.</summary>
    public bool TryRunNext(LogIndex applied)
    {
        if (!_confirmed.TryPeek(out var next) || next.Index > applied)
        {
            return false;
        }

        _confirmed.Dequeue().Read.Succeed(default);
        return true;
    }

    public void Tick()
    {
        _silentTicks = Math.Min(_silentTicks + 1, DriverLimits.RetryTicks);
        ForgetAbandoned(_waiting);
        ForgetAbandoned(_asked);
        while (_confirmed.TryPeek(out var next) && next.Read.IsAbandoned)
        {
            _confirmed.Dequeue().Read.Forget();
        }
    }

    public void Stop(string reason)
    {
        foreach (var read in _confirmed.Select(static next => next.Read).Concat(_asked).Concat(_waiting))
        {
            read.Fail(FailureReason.Unavailable, $"the read was dropped: {reason}");
        }

        _confirmed.Clear();
        _asked.Clear();
        _waiting.Clear();
    }

    private static void ForgetAbandoned(Queue<IRequest> reads)
    {
        while (reads.TryPeek(out var read) && read.IsAbandoned)
        {
            reads.Dequeue().Forget();
        }
    }
}
