using System.Collections.Immutable;
using System.Text;
using Wetware.Core;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// On the leader: brings the Raft configuration to what the <see cref="Roster"/> wants, one change at a time. A new process becomes a
/// learner, and a voter once it has caught up. A voter leaves only if a majority of the others is up. So only a failure during a change can cost the quorum.
/// </summary>
internal sealed class MemberPlanner(RawNode node, Peers peers)
{
    // The commit index at each tick of the last election timeout. A learner has caught up if it has the oldest of them. Under load, it is
    // always a round trip behind.
    private readonly Queue<LogIndex> _commits = new();

    // The wanted addresses, and the tick at which they last changed. Only answers after that tick count for a removal. Otherwise, a script
    // that stops member 2 and then removes member 3 would leave two voters, of which one is down.
    private ImmutableArray<string> _wanted;
    private long _wantedAt;

    private Roster Roster => peers.Roster;

    public void Tick()
    {
        if (_wanted != Roster.Wanted)
        {
            (_wanted, _wantedAt) = (Roster.Wanted, peers.Ticks);
        }

        _commits.Enqueue(node.HardState.Commit);
        if (_commits.Count > DriverLimits.ElectionTicks)
        {
            _ = _commits.Dequeue();
        }

        if (node.SoftState.Role == Role.Leader && !node.IsChangingMembers && node.Transferee == NodeId.None)
        {
            _ = TrySeat() || TryPromote() || TryRemove();
        }
    }

    /// <summary>Starts to pass the leadership to the voter with the longest log. Returns false if there is none to take it.</summary>
    public bool TryHandOver()
    {
        var best = default(MemberProgress);
        foreach (var id in node.ConfState.Voters)
        {
            if (id != node.Id && peers.IsUp(id) && node.TryProgress(id, out var voter) && Rank(voter).CompareTo(Rank(best)) > 0)
            {
                best = voter;
            }
        }

        if (best.Node != NodeId.None)
        {
            node.TransferLeader(best.Node);
        }

        return best.Node != NodeId.None;
    }

    private (bool IsWanted, LogIndex Match) Rank(in MemberProgress voter) => (IsWanted(voter.Node), voter.Match);

    private bool IsWanted(NodeId id) => Roster.AddressOf(id) is { } address && Roster.Wanted.Contains(address);

    /// <summary>Makes a learner of a process at a wanted address. If another id has that seat, its folder is gone, and it is removed.</summary>
    private bool TrySeat()
    {
        foreach (var address in Roster.Wanted)
        {
            if (peers.At(address) is not { } peer || peers.IsForeign(peer.Group) || node.ConfState.Contains(peer.Id))
            {
                continue;
            }

            var add = new ConfChangeSingle(ConfChangeType.AddLearnerNode, peer.Id);
            var former = Roster.IdAt(address);
            _ = node.ProposeConfChange(
                new ConfChangeV2(
                    ConfChangeTransition.Auto,
                    former == NodeId.None ? [add] : [add, new(ConfChangeType.RemoveNode, former)],
                    Encoding.ASCII.GetBytes(address)
                )
            );
            return true;
        }

        return false;
    }

    private bool TryPromote()
    {
        foreach (var id in node.ConfState.Learners)
        {
            if (IsWanted(id) && HasLoaded(id) && node.TryProgress(id, out var learner) && HasCaughtUp(learner))
            {
                return Propose(ConfChangeType.AddNode, id);
            }
        }

        return false;
    }

    /// <summary>A member whose <c>Load</c> throws stops. As the second voter of two, it would take the group with it.</summary>
    private bool HasLoaded(NodeId id) => peers.StandingOf(id)?.Applied > LogIndex.Zero;

    private bool HasCaughtUp(in MemberProgress learner) => learner.Match > LogIndex.Zero && learner.Match >= _commits.Peek();

    private bool TryRemove()
    {
        foreach (var (id, _) in Roster.Seats)
        {
            if (id != node.Id && !IsWanted(id) && HasQuorumWithout(id))
            {
                return Propose(ConfChangeType.RemoveNode, id);
            }
        }

        // The next leader removes this one, so that the group needs no election.
        return !IsWanted(node.Id) && HasQuorumWithout(node.Id) && HasWantedSuccessor() && TryHandOver();
    }

    private bool HasWantedSuccessor() => node.ConfState.Voters.Any(id => IsWanted(id) && peers.IsUp(id));

    private bool HasQuorumWithout(NodeId leaving)
    {
        var remaining = node.ConfState.Voters.Remove(leaving);
        return 2 * remaining.Count(id => peers.IsUpSince(id, _wantedAt)) > remaining.Length
            && (!node.ConfState.Voters.Contains(leaving) || HasWantedSuccessor());
    }

    private bool Propose(ConfChangeType type, NodeId id) => node.ProposeConfChange(new ConfChange(type, id, default)) == StepResult.Ok;
}
