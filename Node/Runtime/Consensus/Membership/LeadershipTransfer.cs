using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>Transfers the leadership of a group from this node to the healthiest other voter. Owned by the Raft loop.</summary>
internal sealed class LeadershipTransfer(RawNode node, IDiskState log, Members members)
{
    /// <summary>
    /// The backoff after a failed transfer. It applies only within the term in which the transfer began, so a member that is elected again
    /// can transfer its leadership at once.
    /// </summary>
    private (Term Term, int Ticks) _backoff;

    /// <summary>Transfers the leadership if the leader is stopping, or its disk is full or hangs.</summary>
    public void Tick()
    {
        _backoff.Ticks = _backoff.Term == node.HardState.Term ? Math.Max(0, _backoff.Ticks - 1) : 0;
        // If most voters have full disks, another leader would not help, and leader changes would interrupt the commands that free space.
        var isFutile = log.Trouble == DiskFault.Full && members.Hindrance is not null;
        if (log.Trouble != DiskFault.None && !isFutile && node.SoftState.Role == Role.Leader)
        {
            // A leader with a full disk hands over only to a voter whose disk works, because the leader itself can still commit commands
            // that remove data. A leader whose disk hangs hands over to any voter.
            _ = TryLeave(log.Trouble == DiskFault.Full ? VoterHealth.Starved : VoterHealth.Unfit);
        }
        else if (members.Departure != Departure.None && node.SoftState.Role == Role.Leader && !node.IsChangingMembers)
        {
            // A stopping leader cannot demote itself to a learner, so it transfers the leadership first. It waits until any membership
            // change has ended, because a voter with an unapplied membership change does not campaign.
            _ = TryLeave(VoterHealth.Starved);
        }
    }

    /// <summary>
    /// On a leader that should step down: transfers the leadership to a voter with at least this health, if there is one.
    /// </summary>
    /// <returns>Whether a transfer has begun.</returns>
    public bool TryLeave(VoterHealth healthMin)
    {
        if (_backoff.Ticks > 0 || node.Transferee != NodeId.None)
        {
            return false;
        }

        // Right after a quorum check, the Raft core counts no voter as active, so none is found. Then there is no backoff, and the next
        // tick tries again.
        Transfer(healthMin);
        var ticks = members.Departure == Departure.None ? Limits.TransferTicks : Limits.StopTransferTicks;
        _backoff = (node.HardState.Term, node.Transferee == NodeId.None ? 0 : ticks);
        return _backoff.Ticks > 0;
    }

    /// <summary>
    /// On the leader: transfers the leadership to the healthiest voter, preferring the one with the longest log. Does nothing on other
    /// members.
    /// </summary>
    public void Transfer(VoterHealth healthMin = VoterHealth.Unfit)
    {
        var next = ChooseSuccessor(node, members.Quorum, IsActive);
        if (next != NodeId.None && members.Quorum.HealthOf(next) >= healthMin)
        {
            node.TransferLeader(next);
        }
    }

    /// <summary>
    /// The healthiest running voter other than the leader, preferring the one with the longest log; <c>NodeId.None</c> if there is none, or
    /// on a follower.
    /// </summary>
    public static NodeId ChooseSuccessor(RawNode node, QuorumMonitor quorum, Func<NodeId, bool> isRunning)
    {
        var next = NodeId.None;
        var best = (VoterHealth.Unfit, LogIndex.Zero.Value);
        foreach (var voter in node.ConfState.Voters)
        {
            var isCandidate = voter != node.Id && isRunning(voter);
            if (isCandidate && node.TryProgress(voter, out var progress))
            {
                var rank = (quorum.HealthOf(voter), progress.Match.Value);
                (next, best) = rank.CompareTo(best) > 0 ? (voter, rank) : (next, best);
            }
        }

        return next;
    }

    private bool IsActive(NodeId voter) =>
        node.TryProgress(voter, out var progress) && progress is { RecentActive: true, Match.Value: > 0 };
}
