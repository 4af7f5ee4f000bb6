using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Health;

/// <summary>The conditions of one replica of a Raft group.</summary>
internal static class GroupConditions
{
    /// <summary>
    /// The maximum number of committed but unapplied entries at which a node still counts as ready. A busy node is always a few batches
    /// behind.
    /// </summary>
    private const ulong UnappliedEntriesMax = 50_000;

    /// <summary>Returns the health conditions of a replica. Safe for concurrent use.</summary>
    public static IEnumerable<HealthCondition> Of(RaftGroup group)
    {
        var status = group.Status;
        HealthCondition?[] found =
        [
            Escalate(
                group.Hindrance is { } hindrance
                    ? hindrance with
                    {
                        Message = $"this cluster stores no commands: {hindrance.Message}",
                    }
                    : null
            ),
            Escalate(group.Refusal),
            .. group.Fork.Others,
            group.Mismatch.Condition,
            OfProgress(status),
            status.Leader == NodeId.None ? OfCopy(group) : null,
            status.Group == GroupInfo.First && status.Leader != NodeId.None && (status.AwaitsVote || status.IsJoint)
                ? New(status, ConditionKind.ReplicaPending, "waiting for a change of the voters")
                : null,
            group.Snapshots.HasFailed ? New(status, ConditionKind.SnapshotFailed, "the last snapshot could not be stored") : null,
        ];
        return found.OfType<HealthCondition>().Distinct();
    }

    /// <summary>Why a replica is not up to date, such as a missing leader; null if it is up to date.</summary>
    public static HealthCondition? OfProgress(GroupStatus status) =>
        Escalate(
            status.Leader == NodeId.None ? new(ConditionKind.NoLeader, new(status.Group), QuorumAdvice.NoLeader(status.Voters.Length))
            : status.RepairsUpTo > LogIndex.Zero
                ? New(status, ConditionKind.LogRepairing, $"repairing the log up to entry {status.RepairsUpTo}")
            : !status.IsReady && status.Applied >= status.Commit
                ? New(status, ConditionKind.CatchingUp, "catching up: waiting for the leader's latest commit")
            : !status.IsReady || status.Commit.Value > status.Applied.Value + UnappliedEntriesMax
                ? New(status, ConditionKind.CatchingUp, $"catching up: {status.Applied} of {status.Commit} entries are applied")
            : null
        );

    /// <summary>Names the voters for which a replica waits because its data folder is a copy; null if there are none.</summary>
    private static HealthCondition? OfCopy(RaftGroup group)
    {
        if (group.Awaited is not [_, ..] awaited)
        {
            return null;
        }

        var names = string.Join(", ", awaited);
        var message = $"the data folder is a copy, and may lack acknowledged writes, so this node does not vote without voter {names}";
        var command =
            group.Id == GroupInfo.First
                ? "stop the other nodes and run 'ww recover --data FOLDER --with OTHER_FOLDER'"
                : $"run 'ww group recover {group.Id}'";
        return New(group.Status, ConditionKind.LogRepairing, message) with
        {
            Remedy = $"start voter {names}; if it is gone for good, {command}, which gives up the writes that only it has",
        };
    }

    private static HealthCondition New(GroupStatus status, ConditionKind kind, string message) =>
        new(kind, new(status.Group), message) { Replica = status.Node };

    /// <summary>
    /// Makes a condition critical if it is about group 1. A node serves nothing without that group, but can forward calls for the others.
    /// </summary>
    private static HealthCondition? Escalate(HealthCondition? condition) =>
        condition?.Subject.Group == GroupInfo.First ? condition with { Severity = ConditionSeverity.Critical } : condition;
}
