using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>Transfers the leadership of a group from this node to another voter. Owned by the loop.</summary>
internal sealed class LeadershipTransfer(RawNode node, ILogWriter log, Members members)
{
    /// <summary>Ticks before a starved leader tries again. It takes no commands during a transfer, so failing ones must be rare.</summary>
    private const int LeaveTicks = 100;

    private int _pause;
    private int _leavePause;

    /// <summary>Transfers the leadership if the leader's disk is full or hangs, because another voter may be able to write.</summary>
    public void Tick()
    {
        _pause = Math.Max(0, _pause - 1);
        _leavePause = node.SoftState.Role == Role.Leader ? Math.Max(0, _leavePause - 1) : 0;
        // If most disks are full, another leader would not help, and the changes would disturb the removal of data.
        var isFutile = log.Trouble == DiskFault.Full && members.Hindrance.Length > 0;
        if (log.Trouble != DiskFault.None && !isFutile && _pause == 0 && node.SoftState.Role == Role.Leader)
        {
            Transfer();
            // Directly after a check of the quorum, no voter counts as active. Then the next tick tries again.
            _pause = node.Transferee == NodeId.None ? 0 : Limits.TransferTicks;
        }
    }

    /// <summary>On a starved leader: transfers the leadership to a voter that is well, if there is one.</summary>
    /// <returns>Whether a transfer has begun.</returns>
    public bool TryLeave()
    {
        if (_leavePause > 0 || node.Transferee != NodeId.None)
        {
            return false;
        }

        Transfer(isChoosy: true);
        _leavePause = node.Transferee == NodeId.None ? 0 : LeaveTicks;
        return _leavePause > 0;
    }

    /// <summary>On the leader: asks the voter with most of the log to lead. Does nothing on other members.</summary>
    public void Transfer() => Transfer(isChoosy: false);

    private void Transfer(bool isChoosy)
    {
        var (next, most) = (NodeId.None, LogIndex.Zero);
        foreach (var voter in node.ConfState.Voters)
        {
            var isCandidate = voter != node.Id && (!isChoosy || members.CanLead(voter));
            if (isCandidate && node.TryProgress(voter, out var progress) && progress.RecentActive && progress.Match > most)
            {
                (next, most) = (voter, progress.Match);
            }
        }

        if (next != NodeId.None)
        {
            Invariant.Check(next != node.Id && most > LogIndex.Zero);
            node.TransferLeader(next);
        }
    }
}
