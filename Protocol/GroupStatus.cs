using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Protocol;

/// <summary>A node's view of one of its Raft groups. All values are from the same moment.</summary>
public sealed record GroupStatus
{
    /// <summary>The group.</summary>
    public required GroupId Group { get; init; }

    /// <summary>This node's member id in the group.</summary>
    public required NodeId Node { get; init; }

    /// <summary>The leader, or <see cref="NodeId.None"/> if it is unknown.</summary>
    public NodeId Leader { get; init; }

    /// <summary>The current term.</summary>
    public Term Term { get; init; }

    /// <summary>The highest index that is known to be committed.</summary>
    public LogIndex Commit { get; init; }

    /// <summary>The highest index that this replica has applied to its state.</summary>
    public LogIndex Applied { get; init; }

    /// <summary>The digest (a hash) of this replica's state at <see cref="Applied"/>.</summary>
    public ulong Digest { get; init; }

    /// <summary>The voting members.</summary>
    public ImmutableArray<NodeId> Voters { get; init; } = [];

    /// <summary>The members that receive entries but do not vote.</summary>
    public ImmutableArray<NodeId> Learners { get; init; } = [];

    /// <summary>
    /// Whether the node can serve requests: it knows a leader, and has applied everything that it knew to be committed when it started.
    /// </summary>
    public bool IsReady { get; init; }

    /// <summary>
    /// The last index of the acknowledged entries that this node has lost, because its data folder is an older copy or damaged; zero if it
    /// has them all. Until its peers have sent them again, it does not vote or count towards a majority.
    /// </summary>
    public LogIndex RepairsUpTo { get; init; }

    /// <summary>What an operator should know, such as why the node is not a member; empty if there is nothing.</summary>
    public string Note { get; init; } = "";

    /// <summary>Whether this node leads.</summary>
    public bool IsLeader { get; init; }

    /// <summary>The cluster level of the state.</summary>
    public int Level { get; init; } = ClusterLevel.First;

    /// <summary>How the state compares with those of the other members. <see cref="Note"/> says what differs.</summary>
    public DigestState DigestState { get; init; }

    /// <summary>
    /// The health conditions of this group, in an answer of <c>StatusAsync</c>. Group 1 also carries the conditions of the node, and of
    /// groups that are not listed.
    /// </summary>
    public ImmutableArray<HealthCondition> Conditions { get; init; } = [];

    /// <summary>
    /// Whether the group is in joint consensus: during a change of members, a majority of the former voters is needed too.
    /// </summary>
    internal bool IsJoint { get; init; }

    /// <summary>Whether this node has no vote, and its leader plans one for it. It is set only in a node's own status.</summary>
    internal bool AwaitsVote { get; init; }

    /// <summary>The phase of the node's graceful stop. It is set only in the statuses that members collect from each other.</summary>
    internal Departure Departure { get; init; }

    /// <summary>
    /// Whether the node leaves for good when it stops. It is set only in the statuses that members collect from each other.
    /// </summary>
    internal bool LeavesOnStop { get; init; }

    /// <summary>The build of the node. It is set only for group 1, in the status of another node.</summary>
    internal Release? Release { get; init; }

    /// <summary>The size of the state in bytes. It is set only in the statuses that members collect from each other.</summary>
    internal long Bytes { get; init; }

    /// <summary>The free bytes on the node's disk. It is set only in the statuses that members collect from each other.</summary>
    internal long FreeBytes { get; init; } = long.MaxValue;

    /// <summary>Identifies the founding from which the replica's data descends. Only a status that was received has it.</summary>
    internal ulong History { get; init; }

    internal bool HasMember(NodeId node) => Voters.Contains(node) || Learners.Contains(node);

    internal static List<GroupStatus> ReadAll(Capnp.StructListReader<Wire.GroupStatus.Reader> list)
    {
        var groups = new List<GroupStatus>();
        foreach (var wire in list)
        {
            groups.Add(
                new GroupStatus
                {
                    Group = new GroupId(wire.Group),
                    Node = new NodeId(wire.Node),
                    Leader = new NodeId(wire.Leader),
                    IsLeader = wire.Leader == wire.Node,
                    Term = new Term(wire.Term),
                    Commit = new LogIndex(wire.Commit),
                    Applied = new LogIndex(wire.Applied),
                    Digest = wire.Digest,
                    IsReady = wire.Ready,
                    Level = wire.Level,
                    DigestState = (DigestState)wire.DigestState,
                    Release = groups.Count == 0 ? Release.Read(wire.Release) : null,
                    Voters = NodeList.Read(wire.Voters),
                    Learners = NodeList.Read(wire.Learners),
                    RepairsUpTo = new LogIndex(wire.RepairsUpTo),
                    Bytes = Math.Clamp(wire.Bytes, 0, 2 * Queues.QueueLimits.PayloadBytesTotalMax),
                    FreeBytes = Math.Max(0, wire.FreeBytes),
                    Note = wire.Note.ToString(),
                    Conditions = ConditionCodec.Read(wire.Conditions),
                    IsJoint = wire.IsJoint,
                    History = wire.History,
                    Departure = (Departure)wire.Departure,
                    LeavesOnStop = wire.LeavesOnStop,
                }
            );
        }

        return groups;
    }
}
