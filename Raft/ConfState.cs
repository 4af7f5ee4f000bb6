using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// The members of a Raft group and their roles, in the form that snapshots store. Immutable. It is joint while <see cref="VotersOutgoing"/>
/// is not empty: every decision then needs a majority of both sets of voters (Ongaro 2014, section 4.3).
/// </summary>
public sealed class ConfState
{
    /// <summary>The configuration without members.</summary>
    public static ConfState Empty { get; } = new();

    /// <summary>The voters in ascending order. In a joint configuration, the new voters.</summary>
    public ImmutableArray<NodeId> Voters { get; init; } = [];

    /// <summary>The old voters of a joint configuration, in ascending order; empty if the configuration is not joint.</summary>
    public ImmutableArray<NodeId> VotersOutgoing { get; init; } = [];

    /// <summary>Members that receive entries but do not vote; ascending.</summary>
    public ImmutableArray<NodeId> Learners { get; init; } = [];

    /// <summary>Outgoing voters that become learners at the end of the joint configuration; ascending.</summary>
    public ImmutableArray<NodeId> LearnersNext { get; init; } = [];

    /// <summary>Voters that store the terms of entries but no payloads, and never lead; ascending. Not part of etcd/raft.</summary>
    public ImmutableArray<NodeId> Witnesses { get; init; } = [];

    /// <summary>Whether the leader leaves the joint configuration automatically.</summary>
    public bool AutoLeave { get; init; }

    /// <summary>Whether the configuration is joint.</summary>
    public bool IsJoint => VotersOutgoing.Length > 0;

    /// <summary>A configuration of voters only.</summary>
    public static ConfState OfVoters(params ReadOnlySpan<NodeId> voters) => new() { Voters = Sorted(voters) };

    /// <summary>Whether both contain the same members in the same roles, in any order.</summary>
    public bool IsEquivalentTo(ConfState other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return AutoLeave == other.AutoLeave
            && SameMembers(Voters, other.Voters)
            && SameMembers(VotersOutgoing, other.VotersOutgoing)
            && SameMembers(Learners, other.Learners)
            && SameMembers(LearnersNext, other.LearnersNext)
            && SameMembers(Witnesses, other.Witnesses);
    }

    /// <summary>Whether <paramref name="node"/> has any role in the configuration.</summary>
    public bool Contains(NodeId node) => Voters.Contains(node) || VotersOutgoing.Contains(node) || Learners.Contains(node);

    private static bool SameMembers(ImmutableArray<NodeId> left, ImmutableArray<NodeId> right) =>
        Sorted(left.AsSpan()).AsSpan().SequenceEqual(Sorted(right.AsSpan()).AsSpan());

    private static ImmutableArray<NodeId> Sorted(ReadOnlySpan<NodeId> nodes)
    {
        var sorted = nodes.ToArray();
        Array.Sort(sorted);
        return ImmutableArray.Create(sorted);
    }
}
