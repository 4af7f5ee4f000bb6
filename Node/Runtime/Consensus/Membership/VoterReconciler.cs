using Wetware.Core;
using Wetware.Protocol.Members;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// On the leader of a Raft group other than group 1: changes its voters to the ones that the placement planner wants. A new member catches
/// up as a learner before an old one leaves. Every step is safe by itself, so the wanted voters and the leader can change at any time.
/// Owned by the Raft loop.
/// </summary>
internal sealed class VoterReconciler(RawNode node, MembershipPlanner plan, QuorumMonitor quorum)
{
    // The current configuration, and the applied index when it was first seen. A learner is promoted only when its log reaches that index,
    // and so contains the entry that added the learner. That entry tells the learner's node that it must keep the replica.
    private (ConfState? Members, LogIndex Applied) _seen;

    /// <summary>
    /// Takes the next step towards the wanted voters, the first of which should lead, and the wanted learners (spares). Must be called on
    /// the Raft loop.
    /// </summary>
    /// <returns>
    /// The applied index, once the wanted voters and spares are the only members. Otherwise, zero and what the leader waits for.
    /// </returns>
    public (LogIndex Index, string Note) Step(IReadOnlyList<MemberInfo> wanted, IReadOnlyList<MemberInfo> spares) =>
        Judge(wanted, spares) is { Kind: VerdictKind.Waits } verdict ? (LogIndex.Zero, verdict.Reason) : (node.Applied, "");

    private Verdict Judge(IReadOnlyList<MemberInfo> wanted, IReadOnlyList<MemberInfo> spares)
    {
        Invariant.Check(wanted.Count > 0);
        var members = node.ConfState;
        if (node.SoftState.Role != Role.Leader || node.IsChangingMembers)
        {
            return Verdict.Waits("its leader or its members are changing");
        }

        node.Wake();
        _seen = ReferenceEquals(_seen.Members, members) ? _seen : (members, node.Applied);
        NodeId[] ids = [.. wanted.Select(static member => member.Node)];
        if (
            members.Learners.Except(ids).Except(spares.Select(static spare => spare.Node)).FirstOrDefault() is var stray
            && stray != NodeId.None
        )
        {
            return Propose(MembershipPlanner.Change(ConfChangeType.RemoveNode, stray));
        }

        if (wanted.FirstOrDefault(member => !members.Contains(member.Node)) is { } missing)
        {
            return AddLearner(missing);
        }

        var leaves = members.Voters.Except([.. ids, node.Id]).OrderBy(plan.IsUp).FirstOrDefault();
        var staysAsSpare = spares.Any(spare => spare.Node == leaves);
        var coming = wanted.Where(member => members.Learners.Contains(member.Node)).ToList();
        if (coming.Find(member => IsCurrent(member.Node)) is { } learner)
        {
            return Propose(
                leaves == NodeId.None ? MembershipPlanner.Change(ConfChangeType.AddNode, learner.Node, learner)
                : staysAsSpare ? MembershipPlanner.Exchange(leaves, learner.Node)
                : MembershipPlanner.Swap(leaves, learner)
            );
        }

        if (spares.FirstOrDefault(spare => !members.Contains(spare.Node)) is { } added)
        {
            return AddLearner(added);
        }

        var removal = staysAsSpare ? ConfChangeType.AddLearnerNode : ConfChangeType.RemoveNode;
        return coming.Count > 0 ? Verdict.Waits($"member {coming[0].Node} has not caught up")
            : leaves == NodeId.None ? HandOver(ids)
            : plan.HasMajorityUp(members.Voters.Remove(leaves)) ? Propose(MembershipPlanner.Change(removal, leaves))
            : Verdict.Waits($"no majority would be running without member {leaves}");
    }

    /// <summary>Proposes an empty entry, and then a change that adds a learner.</summary>
    /// <remarks>
    /// A node that deleted its replica when a move ended at index 50 has marked that with index 51, and ignores snapshots up to 51. With
    /// the empty entry at 51, the change is at 52 or later, and so is the snapshot that the node gets.
    /// </remarks>
    private Verdict AddLearner(MemberInfo member) =>
        node.Propose(ReadOnlyMemory<byte>.Empty) == StepResult.Ok
            ? Propose(MembershipPlanner.Change(ConfChangeType.AddLearnerNode, member.Node, member))
            : Verdict.Waits("its leader does not accept proposals now");

    private Verdict HandOver(NodeId[] wanted)
    {
        var stays = wanted.Contains(node.Id);
        var next = wanted
            .Take(stays ? 1 : wanted.Length)
            .FirstOrDefault(one => one != node.Id && IsCurrent(one) && quorum.HealthOf(one) == VoterHealth.Healthy);
        if (next != NodeId.None)
        {
            node.TransferLeader(next);
        }

        Invariant.Check(node.ConfState.Voters.Length == wanted.Length + (stays ? 0 : 1));
        return stays ? Verdict.Done : Verdict.Waits($"member {node.Id} must transfer its leadership first");
    }

    private bool IsCurrent(NodeId member) =>
        plan.IsCaughtUp(member) && node.TryProgress(member, out var progress) && progress.Match >= _seen.Applied;

    private Verdict Propose(ConfChangeV2 change)
    {
        _ = node.ProposeConfChange(change);
        return Verdict.Waits("a change of its members is being replicated");
    }
}
