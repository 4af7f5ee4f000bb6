using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Replication;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Placement;

/// <summary>Compares the replicas and votes that a node has with those that the placement of groups assigns to it, or soon will.</summary>
internal static class PlannedReplicas
{
    /// <summary>One health condition for each group in which the node does not have its planned replica or vote yet.</summary>
    /// <param name="places">The placement of each group, with the members that can run its state machine.</param>
    /// <param name="self">The node.</param>
    /// <param name="members">The members of the cluster.</param>
    /// <param name="groups">The replicas of the node.</param>
    /// <param name="isNew">
    /// Whether the node starts with an empty disk. If so, it also waits until other members have rebuilt the replicas of lost members.
    /// </param>
    public static IEnumerable<HealthCondition> FindPending(
        IEnumerable<GroupPlace> places,
        MemberInfo self,
        MemberDirectory members,
        RaftGroups groups,
        bool isNew
    )
    {
        // If this host has lost its disk, its old member number stays in the cluster for a moment. That member does not count as
        // present.
        var present = members
            .Members.Where(other => !MembershipPlanner.IsSameHost(other, self))
            .Select(static other => other.Node)
            .ToHashSet();
        return from place in places
            where place.IsAt(self.Node) || self.Votes
            let lack = FindLack(place, self.Node, present, groups.Find(place.Id)?.Topology, isNew)
            where lack is not null
            select new HealthCondition(ConditionKind.ReplicaPending, new(place.Id), lack) { Replica = self.Node };
    }

    private static string? FindLack(GroupPlace place, NodeId self, HashSet<NodeId> present, Protocol.GroupStatus? replica, bool isNew)
    {
        if (place.Wanted.Contains(self))
        {
            var votes = place.IsFounded && !place.Coming.Contains(self) && replica is { IsJoint: false } && replica.Voters.Contains(self);
            return votes ? null : "waiting for its replica and its vote";
        }

        var isEligible = place.Hosts?.Contains(self) != false;
        if (
            (isEligible && place.Wanted.Length < place.Replicas)
            || !place.Wanted.All(present.Contains)
            || (isNew && !place.Coming.IsEmpty && !place.Leaving.All(present.Contains))
        )
        {
            return "waiting until a missing voter is replaced";
        }

        return isEligible && place.KeepsSpares && !(place.Spares.Contains(self) && replica?.HasMember(self) == true)
            ? "waiting for its replica as a spare"
            : null;
    }
}
