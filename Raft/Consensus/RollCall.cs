using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>
/// After a restart, a member cannot know whether its disk is an older copy, without its latest votes and acknowledgements. A leader would
/// tell it. Without a leader, it asks all voters for the ends of their logs, and only votes for a log that is as complete as all of these.
/// So an entry stays committed if one of them has it, even if all members restart together. The check ends with the first append of a
/// leader, or after a limited time, because the member with the most complete log may be gone.
/// </summary>
/// <param name="self">This member.</param>
/// <param name="electionTicks">The election timeout.</param>
internal sealed class RollCall(NodeId self, int electionTicks)
{
    /// <summary>How long all voters have time to answer, in election timeouts. Then the answers so far count.</summary>
    private const int AnswerTimeouts = 2;

    /// <summary>How long a member respects the answers while there is no leader, in election timeouts.</summary>
    private const int RespectTimeouts = 10;

    private readonly Dictionary<NodeId, (Term Term, LogIndex Last)> _answers = [];

    // Counted from the start, or from the last sign of a leader.
    private int _ticks;
    private bool _hasExpired;

    /// <summary>Whether this member does not know yet that its disk is current.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether no leader and not all voters have confirmed the disk since the start. Then it may lack votes.</summary>
    public bool MayLackVotes(ProgressTracker members) => _hasExpired || (IsOpen && !HaveAllAnswered(members));

    /// <summary>Called at the start of a member that has run before.</summary>
    public void Open() => IsOpen = true;

    /// <summary>Called when a leader has confirmed the log.</summary>
    public void Close()
    {
        (IsOpen, _hasExpired) = (false, false);
        _answers.Clear();
    }

    /// <summary>Called while there is a leader, which will soon send something.</summary>
    public void Wait()
    {
        _ticks = 0;
        _answers.Clear();
    }

    /// <summary>Counts a tick without a leader.</summary>
    public void Tick()
    {
        if (IsOpen && ++_ticks >= RespectTimeouts * electionTicks)
        {
            Close();
            _hasExpired = true;
        }
    }

    /// <summary>Records where the log of another member ends.</summary>
    public void Note(NodeId from, LogIndex last, Term lastTerm)
    {
        if (IsOpen)
        {
            _answers[from] = (lastTerm, last);
        }
    }

    /// <summary>Whether this member can vote for a log that ends so, its own included.</summary>
    public bool Allows(LogIndex last, Term lastTerm, ProgressTracker members)
    {
        if (!IsOpen)
        {
            return true;
        }

        foreach (var answer in _answers.Values)
        {
            if (answer.Term > lastTerm || (answer.Term == lastTerm && answer.Last > last))
            {
                return false;
            }
        }

        return _ticks >= AnswerTimeouts * electionTicks || HaveAllAnswered(members);
    }

    private bool HaveAllAnswered(ProgressTracker members)
    {
        foreach (var member in members.Members)
        {
            if (member.Id != self && (member.IsIncoming || member.IsOutgoing) && !_answers.ContainsKey(member.Id))
            {
                return false;
            }
        }

        return true;
    }
}
