using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Host.Health;

/// <summary>Formats health conditions as human-readable text.</summary>
internal static class ConditionText
{
    /// <summary>The prefix of the reason if the node knows no leader.</summary>
    public const string NoLeader = "no leader";

    /// <summary>
    /// Joins the messages of the conditions for a status line, without informational ones and those about progress; null if none is left.
    /// </summary>
    /// <param name="conditions">The conditions.</param>
    /// <param name="context">The group that the text is about. Its messages get no prefix with the group's name.</param>
    public static string? Note(IEnumerable<HealthCondition> conditions, GroupId context = default) =>
        Join(
            conditions
                .Where(IsNoted)
                .Select(one => NeedsGroup(one) && one.Subject.Group != context ? $"{one.Subject}: {one.Message}" : one.Message)
        );

    /// <summary>
    /// The text of the condition that makes a health check fail. If the cause is a missing leader, and other conditions explain that, their
    /// messages are returned instead.
    /// </summary>
    public static string Reason(HealthCondition cause, IEnumerable<HealthCondition> all) =>
        NeedsGroup(cause) ? $"{cause.Message} ({cause.Subject})"
        : cause.Kind == ConditionKind.NoLeader && WhyNoLeader(all) is { } why ? why
        : cause.Message;

    /// <summary>The message that group 1 has no leader, followed by the conditions that explain why; null if no condition does.</summary>
    public static string? WhyNoLeader(IEnumerable<HealthCondition> all) =>
        Join(NoLeaderCauses.Among(all).Select(static one => one.Message)) is { } causes
            ? $"{NoLeader}: {causes.Replace(NoLeader + ": ", "", StringComparison.Ordinal)}"
            : null;

    /// <summary>
    /// The reason that is shown to unauthenticated callers. The full messages can contain names, paths and exceptions of the application.
    /// </summary>
    public static string PublicReason(HealthCondition cause) =>
        cause switch
        {
            { Kind: ConditionKind.NotRunning } => "the node starts or stops",
            { Kind: ConditionKind.GroupUnavailable } => $"{cause.Subject} has no majority; see 'ww group ls'",
            { Kind: ConditionKind.DigestMismatch } => $"digest mismatch in {cause.Subject}; see 'ww status'",
            { Subject.Name: null } when IsProgress(cause) || HealthReport.RefusesWrites(cause) => Reason(cause, []),
            _ => $"{cause.Kind}; see 'ww status'",
        };

    /// <summary>Joins texts with semicolons; null if there are none.</summary>
    public static string? Join(IEnumerable<string> parts) => parts.ToList() is [_, ..] all ? string.Join("; ", all) : null;

    public static bool IsNoted(HealthCondition condition) =>
        !IsProgress(condition)
        && condition is { Severity: > ConditionSeverity.Info, Kind: not (ConditionKind.JobFailed or ConditionKind.SnapshotFailed) };

    private static bool IsProgress(HealthCondition condition) =>
        condition.Kind
            is ConditionKind.NoLeader
                or ConditionKind.CatchingUp
                or ConditionKind.LogRepairing
                or ConditionKind.ReplicaPending
                or ConditionKind.MachineBehind
                or ConditionKind.Stopping;

    private static bool NeedsGroup(HealthCondition condition) =>
        condition.Subject.Name is null && condition.Subject.Group > GroupInfo.First;
}
