using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol.Members;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// Performs the membership changes that an operator requests, on the leader. A request describes the desired state, not a step: the leader
/// compares it with the current state, takes the next step, and is asked again. Owned by the Raft loop.
/// </summary>
internal sealed class OperatorChanges(RawNode node, MemberDirectory directory, MembershipPlanner plan, QuorumMonitor quorum)
{
    public Verdict Judge(MemberOrder order)
    {
        if (node.SoftState.Role != Role.Leader)
        {
            return Verdict.Waits("the leader has changed");
        }

        if (node.IsChangingMembers)
        {
            return Verdict.Waits("another change of the members is in progress");
        }

        var verdict = order.Kind switch
        {
            MemberOrderKind.Add => Add(order),
            MemberOrderKind.Remove => Remove(order.Node),
            MemberOrderKind.Replace => Replace(order.Node, order.With),
            MemberOrderKind.Promote => Promote(order.Node),
            MemberOrderKind.Transfer => Transfer(order.Node),
            MemberOrderKind.Drain => Drain(order.Node),
            _ => Verdict.Refused("the leader does not know this order"),
        };
        // A refusal is final. So a new leader that does not yet know which members are running tells the caller to wait instead.
        return verdict.Kind == VerdictKind.Refused && !plan.KnowsWhoIsUp
            ? Verdict.Waits("the leader has changed, and does not know yet which members are running")
            : verdict;
    }

    private Verdict Add(MemberOrder order)
    {
        if (node.ConfState.Contains(order.Node))
        {
            return directory.Find(order.Node) is { IsDrained: true } drained ? Rewrite(drained with { Votes = true }) : Verdict.Done;
        }

        var member = new MemberInfo(order.Node, order.Peer, order.Addresses, Votes: true);
        return Propose(MembershipPlanner.Change(ConfChangeType.AddLearnerNode, member.Node, member));
    }

    private Verdict Remove(NodeId member)
    {
        if (!node.ConfState.Contains(member))
        {
            return Verdict.Done;
        }

        if (node.ConfState.Voters.Contains(member))
        {
            var others = node.ConfState.Voters.Remove(member);
            if (others.IsEmpty)
            {
                return Verdict.Refused($"member {member} is the only voter; first add another node, and wait until it votes");
            }

            if (!plan.HasMajorityUp(others))
            {
                return Verdict.Refused(
                    $"without member {member}, only {others.Count(plan.IsUp)} of {others.Length} voters would be running, and none could "
                        + "lead; bring the others back or replace them first"
                );
            }

            if (member == node.Id)
            {
                return TransferAway();
            }
        }

        // The change carries the member's data, which marks the removal as an operator's. So the node is not added automatically again.
        var named = directory.Find(member) ?? new MemberInfo(member, PeerId.None, [], Votes: false);
        return Propose(MembershipPlanner.Change(ConfChangeType.RemoveNode, member, named));
    }

    private Verdict Replace(NodeId voter, NodeId with)
    {
        if (!node.ConfState.Voters.Contains(voter))
        {
            // The request is done once the member is not a voter. It may be a learner: a replaced member that is still running rejoins as
            // one, possibly before the request is repeated.
            return Verdict.Done;
        }

        if (with != NodeId.None && !node.ConfState.Learners.Contains(with))
        {
            return Verdict.Refused($"member {with} cannot replace a voter: it is not a learner");
        }

        if (with != NodeId.None && !plan.IsCaughtUp(with))
        {
            return Verdict.Waits(Lacks(with));
        }

        var substitute = with == NodeId.None ? plan.FindSubstitute(voter) : directory.Find(with);
        if (substitute is null && plan.FindComing() is { } coming)
        {
            return Verdict.Waits(Lacks(coming.Node));
        }

        if (substitute is null)
        {
            return Verdict.Refused(
                $"no running node can replace member {voter}: start another one with --join (option Join) and an empty data folder, or, if there is "
                    + "none, remove the member"
            );
        }

        return voter == node.Id ? TransferAway() : Propose(MembershipPlanner.Swap(voter, substitute));
    }

    private Verdict Promote(NodeId learner)
    {
        if (node.ConfState.Voters.Contains(learner))
        {
            return Verdict.Done;
        }

        if (directory.Find(learner) is not { } member)
        {
            return Verdict.Refused($"there is no member {learner}; add it first");
        }

        return plan.IsCaughtUp(learner)
            ? Propose(MembershipPlanner.Change(ConfChangeType.AddNode, learner, member with { Votes = true }))
            : Verdict.Waits(Lacks(learner));
    }

    private Verdict Transfer(NodeId voter)
    {
        if (voter == node.Id)
        {
            return Verdict.Done;
        }

        if (!node.ConfState.Voters.Contains(voter))
        {
            return Verdict.Refused($"member {voter} cannot lead: it is not a voter with data");
        }

        if (!plan.IsUp(voter))
        {
            return Verdict.Refused($"member {voter} cannot lead: it is silent");
        }

        // Wait for the voter's report of its disk. The voter may have just handed the leadership to this node because that disk is full,
        // and this node would otherwise hand it straight back.
        if (!quorum.HasReported(voter))
        {
            return Verdict.Waits($"member {voter} has not answered a heartbeat of this leader yet");
        }

        // A member with a disk fault would transfer the leadership away again at once.
        if (quorum.FaultOf(voter) is not DiskFault.None and var fault)
        {
            return Verdict.Refused($"member {voter} cannot lead: {DiskMonitor.Describe(fault)}");
        }

        node.TransferLeader(voter);
        return Verdict.Waits($"member {voter} has been asked to lead");
    }

    /// <summary>
    /// Marks a member as drained (it must give up its vote), and then moves its vote to a learner. If no learner is suitable and the number
    /// of voters is even, the member is just demoted: three voters tolerate as many failures as four. With an odd number, the member keeps
    /// its vote, and the order counts as done.
    /// </summary>
    private Verdict Drain(NodeId member)
    {
        if (directory.Find(member) is not { } known)
        {
            return Verdict.Refused($"there is no member {member}; 'ww member ls' lists them");
        }

        if (!known.IsDrained)
        {
            return Rewrite(known with { Votes = false, IsDrained = true });
        }

        var voters = node.ConfState.Voters;
        if (!voters.Contains(member))
        {
            return Verdict.Done;
        }

        if (plan.FindSubstitute(member) is { } spare)
        {
            return member == node.Id ? TransferAway() : Propose(MembershipPlanner.Exchange(member, spare.Node));
        }

        if (plan.FindComing() is { } coming)
        {
            return Verdict.Waits(Lacks(coming.Node));
        }

        if (voters.Length % 2 == 0 && voters.Remove(member).All(other => plan.IsUp(other) && directory.Find(other) is { Votes: true }))
        {
            return member == node.Id ? TransferAway() : Propose(MembershipPlanner.Change(ConfChangeType.AddLearnerNode, member));
        }

        return Verdict.Done;
    }

    /// <summary>Replicates new data about a member, in a configuration change that leaves its role as it is.</summary>
    private Verdict Rewrite(MemberInfo member)
    {
        var role = node.ConfState.Voters.Contains(member.Node) ? ConfChangeType.AddNode : ConfChangeType.AddLearnerNode;
        return Propose(MembershipPlanner.Change(role, member.Node, member));
    }

    private Verdict TransferAway()
    {
        // This uses IsUp and not the Raft core's flag for recent activity, which is cleared at each quorum check. Otherwise, the order
        // could be refused for good at just that moment.
        var next = LeadershipTransfer.ChooseSuccessor(node, quorum, plan.IsUp);
        if (next == NodeId.None)
        {
            return Verdict.Refused($"member {node.Id} leads, and no other voter with data is running");
        }

        node.TransferLeader(next);
        return Verdict.Waits($"the leader, member {node.Id}, transfers its leadership to member {next} first");
    }

    private string Lacks(NodeId learner) =>
        node.TryProgress(learner, out var progress) && progress.RecentActive
            ? $"member {learner} still lacks {node.LastIndex - progress.Match} entries"
            : $"member {learner} is silent";

    private Verdict Propose(ConfChangeV2 change)
    {
        // Only the leader changes the members, one change at a time.
        Invariant.Check(node.SoftState.Role == Role.Leader && !node.IsChangingMembers);
        return node.ProposeConfChange(change) == StepResult.Ok
            ? Verdict.Waits("the change is being replicated")
            : Verdict.Waits("the leader does not accept proposals now");
    }
}
