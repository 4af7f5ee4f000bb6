using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Health;

/// <summary>
/// Picks the conditions that explain why the first group (group 1, which every member replicates) has no leader. A program's crash loop,
/// for example, is no such cause.
/// </summary>
internal static class NoLeaderCauses
{
    /// <summary>The rank of causes that make the advice of all other causes wrong.</summary>
    private const int DecisiveRank = 0;

    /// <summary>The causes among some conditions, the most decisive one first.</summary>
    public static IEnumerable<HealthCondition> Among(IEnumerable<HealthCondition> conditions) =>
        conditions.Where(static one => RankOf(one) is not null).OrderBy(RankOf);

    /// <summary>
    /// Sets the remedy of the NoLeader condition from its actual causes. Following the advice for another cause can lose data.
    /// </summary>
    public static void Advise(List<HealthCondition> conditions)
    {
        // If 'ww recover' has replaced this cluster, its other members must stay down, so do not report them as faults.
        var isSuperseded = conditions.Exists(static one => one.Kind == ConditionKind.Superseded && one.Subject.Group == GroupInfo.First);
        if (isSuperseded)
        {
            conditions.RemoveAll(static one => one.Kind == ConditionKind.VoterDown || IsOfLink(one));
        }

        var index = conditions.FindIndex(static one => one.Kind == ConditionKind.NoLeader && one.Subject.Group == GroupInfo.First);
        if (index < 0 || Among(conditions).ToList() is not [var first, ..] causes)
        {
            return;
        }

        var remedies = causes.Where(one => RankOf(one) == RankOf(first)).Select(static one => one.Remedy).Distinct(StringComparer.Ordinal);
        conditions[index] = conditions[index] with
        {
            Message =
                isSuperseded ? "no leader: a recovered cluster has replaced that of this node"
                : IsOutsider(first) ? "no leader: this node is not a member of the cluster"
                : conditions[index].Message + Count(causes),
            Remedy = string.Join("; also ", RankOf(first) == DecisiveRank ? remedies.Take(1) : remedies),
        };

        // Replace the usual remedies, which do not apply here: removing a member needs a leader, and restarting it does not fix every
        // cause.
        for (var i = 0; i < conditions.Count; i++)
        {
            if (
                conditions[i].Kind == ConditionKind.VoterDown
                || (conditions[i].Kind == ConditionKind.NotJoined && !IsOutsider(conditions[i]) && RankOf(first) < RankOf(conditions[i]))
            )
            {
                conditions[i] = conditions[i] with { Remedy = "follow the remedy of NoLeader" };
            }
        }
    }

    /// <summary>Whether a condition says that the cluster does not have this node as a member.</summary>
    public static bool IsOutsider(HealthCondition? condition) =>
        condition is { Kind: ConditionKind.NotJoined } && condition.Replica != NodeId.None;

    private static bool IsOfLink(HealthCondition condition) =>
        condition.Kind
            is ConditionKind.LinkRefused
                or ConditionKind.LinkUnreachable
                or ConditionKind.LinkLosesLargePackets
                or ConditionKind.MemberStopped;

    /// <summary>
    /// Counts the link faults by kind. Health endpoints show this text to callers without a login, so it has no names and no addresses.
    /// </summary>
    private static string Count(List<HealthCondition> causes)
    {
        var counts = causes
            .Select(static one =>
                one.Kind switch
                {
                    ConditionKind.LinkRefused => "refused",
                    ConditionKind.LinkUnreachable => "unreachable",
                    ConditionKind.LinkLosesLargePackets => "losing large packets",
                    ConditionKind.MemberStopped => "stopped",
                    _ => null,
                }
            )
            .OfType<string>()
            .CountBy(static word => word, StringComparer.Ordinal)
            .Select(static count => $"{count.Value} {count.Key}")
            .ToList();
        return counts.Count == 0 ? "" : $" ({string.Join(", ", counts)})";
    }

    /// <summary>
    /// Ranks a condition as a cause of the missing leader, where lower is more decisive; null if it does not affect elections.
    /// </summary>
    private static int? RankOf(HealthCondition condition) =>
        condition switch
        {
            { Subject.Group: var group } when group > GroupInfo.First => null,
            { Kind: ConditionKind.Superseded or ConditionKind.LogForked or ConditionKind.DigestMismatch } => condition.Severity
            == ConditionSeverity.Critical
                ? DecisiveRank
                : null,
            { Kind: ConditionKind.LogRepairing } => DecisiveRank,
            { Kind: ConditionKind.ConsensusStopped or ConditionKind.MajorityLost } => DecisiveRank,
            _ when IsOutsider(condition) => DecisiveRank,
            { Kind: ConditionKind.StateDamaged } => condition.Subject.Group == GroupInfo.First ? 1 : null,
            { Kind: ConditionKind.DiskFull or ConditionKind.DiskStalled or ConditionKind.ConsensusBlocked or ConditionKind.MemberFailed } =>
                1,
            _ when IsOfLink(condition) => 1,
            { Kind: ConditionKind.CertificateExpired, Severity: >= ConditionSeverity.Error } => DecisiveRank,
            { Kind: ConditionKind.NotJoined or ConditionKind.OtherCluster } => 2,
            { Kind: ConditionKind.Unreachable } => condition.Replica == NodeId.None ? null : 2,

            // A later release can report a kind that this one does not know.
            { Kind: ConditionKind.Unknown } => condition.Subject.Group == GroupInfo.First ? 2 : null,
            _ => null,
        };
}
