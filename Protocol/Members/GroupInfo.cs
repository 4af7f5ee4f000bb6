using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Protocol.Members;

/// <summary>A Raft group of the cluster with its queues and keys, as its members report it.</summary>
public sealed record GroupInfo
{
    /// <summary>The most groups in a cluster. Each takes memory on its members, even while it is idle.</summary>
    public const int GroupsMax = 4_096;

    /// <summary>The group that every cluster has. All members have a replica. It stores where the other groups are.</summary>
    public static GroupId First => new(1);

    /// <summary>Its number.</summary>
    public required GroupId Id { get; init; }

    /// <summary>The leader; <see cref="NodeId.None"/> if no member says that it leads.</summary>
    public NodeId Leader { get; init; }

    /// <summary>The voters.</summary>
    public ImmutableArray<NodeId> Voters { get; init; } = [];

    /// <summary>The voters that the group should have. The first one should be the leader. Empty for group 1.</summary>
    public ImmutableArray<NodeId> Wanted { get; init; } = [];

    /// <summary>The voters and wanted voters that did not answer, and the voters whose replica is not ready.</summary>
    public ImmutableArray<NodeId> Down { get; init; } = [];

    /// <summary>The number of its queues, without the cluster's internal queues.</summary>
    public int Queues { get; init; }

    /// <summary>Whether the group is being created, or its members are being changed.</summary>
    public bool IsMoving { get; init; }

    /// <summary>Whether an operator has chosen its members. Then the group moves only if one of these members is lost.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The group from which a split is moving queues to this group; null if no such split is in progress.</summary>
    public GroupId? SplitFrom { get; init; }

    /// <summary>The percentage of the split's data that has been copied, from 0 to 100.</summary>
    public int SplitPercent { get; init; }
}
