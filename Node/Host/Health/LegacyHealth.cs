using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>Decodes the health of nodes up to release 0.3.3. They send only text, whose wording can no longer change.</summary>
internal static class LegacyHealth
{
    private const string NoCommands = " stores no commands: ";

    public static IEnumerable<HealthCondition> ConditionsOf(GroupStatus group)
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

    /// <summary>Decodes an answer of <c>/readyz</c>.</summary>
    public static HealthState StateOf(bool isOk, string body) =>
        isOk ? (body.Contains(NoCommands, StringComparison.Ordinal) ? HealthState.RefusingWrites : HealthState.Ready)
        : body.StartsWith(ConditionText.NoLeader, StringComparison.Ordinal) ? HealthState.NoLeader
        : HealthState.NotReady;
}
