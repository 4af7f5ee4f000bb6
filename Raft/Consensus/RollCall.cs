using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Protects elections from a restarted member whose disk is an older copy, without its latest votes and acknowledgements. A leader would
/// notice that. While there is none, the member asks all voters where their logs end, and votes only for a log that is at least as up to
/// date as every answer.
/// </summary>
/// <remarks>
/// Example with voters 1, 2 and 3:
/// 1. Nodes 1 and 2 have committed index 10 in term 2. The log of node 3 ends at index 7.
/// 2. All three stop. Node 2 comes back with a copy of its disk that ends at 7, and no leader is there to tell it.
/// 3. Node 3 times out first. In plain Raft, node 2 votes for it, and the committed entries 8 to 10 are overwritten.
/// With the roll call, node 1 has answered "index 10, term 2", so node 2 refuses node 3 and elects node 1. The roll call ends when the
/// member has an entry of its leader's term.
/// <para>
/// If node 1 stays down, its silence decides. Without evidence of an old copy, the roll call times out, because two of three voters must
/// be able to resume after a power cut. With evidence, the member is suspect, and waits for node 1 without a limit.
/// </para>
/// </remarks>
/// <param name="self">This member.</param>
/// <param name="electionTicks">The election timeout.</param>
internal sealed class RollCall(NodeId self, int electionTicks)
{
    /// <summary>
    /// How long all voters have time to answer, in election timeouts. After that, the member decides with the answers that it has.
    /// </summary>
    private const int AnswerTimeouts = 2;

    /// <summary>
    /// Election timeouts without a leader after which the roll call expires, and the answers no longer restrict the vote.
    /// </summary>
    private const int RespectTimeouts = 10;

    /// <summary>The last entry of each member that has answered. Invariant: empty unless the roll call is open.</summary>
    private readonly Dictionary<NodeId, (Term Term, LogIndex Last)> _answers = [];

    // Ticks since the restart, or since the last sign of a leader.
    private int _ticks;
    private Phase _phase;

    private enum Phase : byte
    {
        /// <summary>
        /// The disk is trusted to be up to date: the member is new, has agreed with a leader's log, or has become the leader.
        /// </summary>
        Confirmed,

        /// <summary>The member has restarted. It collects the ends of the other logs, and votes for no log behind them.</summary>
        Asking,

        /// <summary>No leader appeared in time. The member votes normally again, but its disk is still unconfirmed.</summary>
        Expired,

        /// <summary>There is evidence that the disk is an old copy. It is like <see cref="Asking"/>, without the timeouts.</summary>
        Suspect,
    }

    public bool IsConfirmed => _phase == Phase.Confirmed;

    public bool IsSuspect => _phase == Phase.Suspect;

    /// <summary>Whether the member still collects answers and restricts its vote by them.</summary>
    public bool IsOpen => _phase is Phase.Asking or Phase.Suspect;

    /// <summary>
    /// Whether this member may have forgotten a vote: since its restart, it has heard neither from a leader nor from all voters.
    /// </summary>
    public bool MayLackVotes(ProgressTracker members) => _phase == Phase.Expired || (IsOpen && !HaveAllAnswered(members));

    /// <summary>Begins the roll call. Called once, when a member starts with a stored hard state.</summary>
    public void Open()
    {
        Invariant.Check(_phase == Phase.Confirmed && _answers.Count == 0);
        _phase = Phase.Asking;
    }

    /// <summary>Begins or continues the roll call without timeouts, because the disk is probably an old copy.</summary>
    public void Suspect() => _phase = Phase.Suspect;

    /// <summary>Ends the roll call, because this member has an entry of its leader's term or has become the leader.</summary>
    public void Close()
    {
        _phase = Phase.Confirmed;
        _answers.Clear();
    }

    /// <summary>Restarts the timeouts and drops the answers, because a leader exists and its next append will end the roll call.</summary>
    public void Wait()
    {
        _ticks = 0;
        _answers.Clear();
    }

    /// <summary>Counts a tick without a leader.</summary>
    public void Tick()
    {
        if (_phase == Phase.Asking && ++_ticks >= RespectTimeouts * electionTicks)
        {
            _phase = Phase.Expired;
            _answers.Clear();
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

    /// <summary>
    /// Whether this member may vote for a log with the given last entry, which can be its own. While the roll call is open, no answer may
    /// be ahead of that log, and all voters must have answered. Unless the member is suspect, it is enough that they have had time to.
    /// </summary>
    public bool Allows(LogIndex last, Term lastTerm, ProgressTracker members)
    {
        if (!IsOpen)
        {
            return true;
        }

        foreach (var answer in _answers.Values)
        {
            if (IsAhead(answer, last, lastTerm))
            {
                return false;
            }
        }

        if (!IsSuspect)
        {
            return _ticks >= AnswerTimeouts * electionTicks || HaveAllAnswered(members);
        }

        // A copy from before the member had a log does not know whom to ask. It only takes part in the first election of a new group.
        return members.Members.Length == 0 ? last <= new LogIndex(1) : HaveAllAnswered(members);
    }

    /// <summary>
    /// The voters for which a suspect member waits, given its own last entry: those that have not answered, or else those with the most
    /// up-to-date log, one of which must lead.
    /// </summary>
    public ImmutableArray<NodeId> Awaited(LogIndex last, Term lastTerm, ProgressTracker members)
    {
        ImmutableArray<NodeId> awaited = [];
        foreach (var member in members.Members)
        {
            if (IsSilent(member))
            {
                awaited = awaited.Add(member.Id);
            }
        }

        if (!awaited.IsEmpty || _answers.Count == 0)
        {
            return awaited;
        }

        var best = _answers.Values.Max();
        return IsAhead(best, last, lastTerm) ? [.. _answers.Where(one => one.Value == best).Select(static one => one.Key)] : [];
    }

    private static bool IsAhead((Term Term, LogIndex Last) answer, LogIndex last, Term lastTerm) =>
        answer.Term > lastTerm || (answer.Term == lastTerm && answer.Last > last);

    private bool IsSilent(Progress member) => member.Id != self && member.IsVoter && !_answers.ContainsKey(member.Id);

    private bool HaveAllAnswered(ProgressTracker members)
    {
        foreach (var member in members.Members)
        {
            if (IsSilent(member))
            {
                return false;
            }
        }

        return true;
    }
}
