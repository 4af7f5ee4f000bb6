using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// Starts an election without waiting for its timeout, when the leader's process has ended. The voters take turns, so that they do not
/// split the vote. A false report that the leader is down does no harm: members that still hear the leader refuse the pre-vote. Owned by
/// the Raft loop.
/// </summary>
internal sealed class EarlyElection(GroupId group, RawNode node)
{
    /// <summary>
    /// The ticks between the campaigns of two voters. A single tick would be too short, because the timers of two nodes can be up to one
    /// tick out of phase.
    /// </summary>
    private const int TicksPerRank = 2;

    private NodeId _leader;
    private Term _term;
    private int _ticksLeft;
    private bool _isSecond;

    /// <summary>
    /// The last request for a pre-vote, kept for two ticks. The Raft core ignored it if this member still believed in the leader, so it is
    /// replayed when the leader is reported down.
    /// </summary>
    private (Message Request, int TicksLeft) _asked;

    /// <summary>Called with each request for a pre-vote.</summary>
    public void Hear(in Message request)
    {
        _asked = (request, TicksPerRank);
        if (_ticksLeft > 0 && _isSecond && node.HardState.Term == _term && request.Index < node.LastIndex)
        {
            // This member is second in line to campaign, and its log is longer than that of the first candidate. It cannot vote for that
            // candidate, so it campaigns at once.
            _ticksLeft = 0;
            node.Campaign();
        }
    }

    public void ReportDown(NodeId member)
    {
        if (node.SoftState is not { Role: Role.Follower } state || state.Leader != member)
        {
            return;
        }

        // Rotate the order of the candidates by the group id, so that the new leaders of different groups are spread over the nodes.
        var voters = node.ConfState.Voters.Remove(member).Sort();
        var rank = voters.IndexOf(node.Id) is >= 0 and var index ? (int)(((ulong)index + group.Value) % (ulong)voters.Length) : 0;
        _leader = member;
        _isSecond = rank == 1;
        _term = node.HardState.Term;
        _ticksLeft = 1 + (rank * TicksPerRank);
        node.ForgetLeader();
        if (rank == 0)
        {
            // The first candidate campaigns at once, and again at the next tick in case the others have not noticed the crash yet.
            node.Campaign();
        }
        else if (_asked.TicksLeft > 0)
        {
            _ = node.Step(_asked.Request);
            Hear(_asked.Request);
        }
    }

    public void Tick()
    {
        _asked.TicksLeft = Math.Max(0, _asked.TicksLeft - 1);
        if (_ticksLeft == 0 || node.HardState.Term != _term)
        {
            _ticksLeft = 0;
            return;
        }

        if (node.SoftState.Leader == _leader)
        {
            // The last messages of the crashed leader can arrive after the report, over another connection, and make this member treat it
            // as the leader again.
            node.ForgetLeader();
        }

        if (--_ticksLeft == 0)
        {
            node.Campaign();
        }
    }
}
