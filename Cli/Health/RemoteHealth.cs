using Wetware.Host.Health;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Cli.Health;

/// <summary>
/// Decodes the health of a node. Newer nodes send conditions, which are structured findings such as <c>DiskFull</c>. Nodes up to release
/// 0.3.3 send only a text note for each Raft group. Matching that text is safe, because the wording of those releases is fixed.
/// </summary>
internal static class RemoteHealth
{
    private const string NoCommands = " stores no commands: ";

    /// <summary>
    /// Builds the report from the conditions, or else from the notes of an old node. A newer node without conditions has no notes
    /// either, so the fallback is safe for it too.
    /// </summary>
    public static HealthReport Of(IReadOnlyList<GroupStatus> groups) =>
        new(groups.SelectMany(static group => group.Conditions).ToList() is [_, ..] sent ? sent : [.. groups.SelectMany(ConditionsOf)]);

    /// <summary>Derives the state from the status and body of a <c>/readyz</c> response that has no state header.</summary>
    public static HealthState StateOf(bool isOk, string body) =>
        isOk ? (body.Contains(NoCommands, StringComparison.Ordinal) ? HealthState.RefusingWrites : HealthState.Ready)
        : body.StartsWith(ConditionText.NoLeader, StringComparison.Ordinal) ? HealthState.NoLeader
        : HealthState.NotReady;

    private static IEnumerable<HealthCondition> ConditionsOf(GroupStatus group)
    {
        if (group.Note.Length > 0)
        {
            var kind =
                group.DigestState != DigestState.Agreed ? ConditionKind.DigestMismatch
                : group.Note.Contains(NoCommands, StringComparison.Ordinal) ? ConditionKind.QuorumCannotStore
                : ConditionKind.Unknown;
            yield return new(kind, new(group.Group), group.Note);
        }

        if (GroupConditions.OfProgress(group) is { } progress)
        {
            yield return progress;
        }
    }
}
