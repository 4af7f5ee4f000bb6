using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>The health conditions of a node's disk, its membership and its Raft groups. Safe for concurrent use.</summary>
internal sealed class ConsensusConditions(
    MemberInfo self,
    RaftLoop loop,
    RaftGroup first,
    RaftLinks links,
    LinkMonitor probes,
    StateMemory memory,
    Func<string?> findOldLog
)
{
    private volatile HealthCondition? _joining;
    private volatile HealthCondition? _cluster;
    private volatile HealthCondition? _unreachable;
    private volatile bool _isStopping;

    /// <summary>Why the node is not a member, or has no leader.</summary>
    public HealthCondition? Joining
    {
        get => _joining;
        set => _joining = value;
    }

    /// <summary>Reports a second cluster with the same name, or voters that have lost their data.</summary>
    public HealthCondition? Cluster
    {
        get => _cluster;
        set => _cluster = value;
    }

    /// <summary>Reports that no other member can connect to the node.</summary>
    public HealthCondition? Unreachable
    {
        get => _unreachable;
        set => _unreachable = value;
    }

    /// <summary>Group 1, and the other groups of which the node is a member.</summary>
    public IEnumerable<RaftGroup> Groups => loop.Groups.All.Where(group => group == first || group.Topology.HasMember(group.Topology.Node));

    /// <summary>Reports that the node stops. One that restarts itself, as after a repair, announces no departure.</summary>
    public void ReportStop() => _isStopping = true;

    public IEnumerable<HealthCondition?> Read() =>
        [
            ReadDisk(),
            first.Departure == Departure.None && !_isStopping ? null : Own(ConditionKind.Stopping, "the node is stopping"),
            .. GroupConditions.Of(first),
            ReadMembership(),
            .. NoLeaderCauses.IsOutsider(Joining) || loop.Failure is not null ? [] : probes.Conditions,
            .. first.Clocks is { } clocks ? ClockConditions.Of(clocks, first.Topology.Node) : [],
            .. Groups.Skip(1).SelectMany(GroupConditions.Of),
            Unreachable,
            memory.Condition is { } alarm ? alarm with { Replica = first.Topology.Node } : null,
            .. links.Conditions.Where(other => first.Topology.Voters.Contains(other.Replica)),
            .. loop.Jobs.Conditions.Select(job => job with { Replica = first.Topology.Node }),
        ];

    private HealthCondition? ReadDisk() =>
        loop.Failure is not null ? Own(ConditionKind.ConsensusStopped, loop.WhyEnded) : OfDisk(loop.DiskFault);

    private HealthCondition? OfDisk(DiskFault fault)
    {
        if (fault == DiskFault.None)
        {
            const string Remedy = "remove data, or enlarge the disk; see docs/operate/disks.md";
            return loop.Disk.Use.Warn(default) is { } near ? near with { Replica = first.Topology.Node, Remedy = Remedy } : null;
        }

        var kind = fault == DiskFault.Full ? ConditionKind.DiskFull : ConditionKind.DiskStalled;
        var condition = Own(loop.IsBusy ? ConditionKind.ConsensusBlocked : kind, $"this node stores no commands: {loop.Describe(fault)}");
        return fault == DiskFault.Full ? condition with { Remedy = condition.Remedy + DescribeLack() } : condition;
    }

    private string DescribeLack()
    {
        var lack = loop.Disk.LackingBytes is > 0 and var bytes ? $" (it needs {(bytes >> 20) + 1} MiB more)" : "";
        if (loop.Disk.LacksFiles)
        {
            lack += " (it has no free inodes; see 'df -i')";
        }

        if (findOldLog() is { } old)
        {
            lack += $"; the old log {old} takes room too, and the node does not need it";
        }

        return lack;
    }

    /// <summary>
    /// The health condition about this node's membership. Only the most specific one is reported, because their remedies contradict each
    /// other.
    /// </summary>
    private HealthCondition? ReadMembership()
    {
        if (first.Refusal is not null || loop.Failure is not null)
        {
            return null;
        }

        var topology = first.Topology;
        if (!topology.HasMember(topology.Node) && first.Directory.IsRetired(topology.Node) && Cluster is null)
        {
            return MemberJoiner.Removal(self);
        }

        return first.Status is { RepairsUpTo.Value: > 0, Voters: [var only], Learners.IsEmpty: true } alone && only == alone.Node
            ? Own(
                ConditionKind.StateDamaged,
                $"entry {alone.Applied.Next} or a later one of the log is damaged, and no other member is known to have it; "
                    + "'ww recover' shows what can be saved, and 'ww restore' continues from a backup"
            ) with
            {
                Subject = new(first.Id),
            }
            : Cluster ?? Joining;
    }

    private HealthCondition Own(ConditionKind kind, string message) => new(kind, default, message) { Replica = first.Topology.Node };
}
