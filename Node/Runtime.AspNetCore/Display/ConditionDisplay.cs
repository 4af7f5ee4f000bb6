using System.Text.Json;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.AspNetCore.Display;

/// <summary>Health conditions as the dashboard and <c>ww</c> show them.</summary>
internal static class ConditionDisplay
{
    public static object Row(HealthCondition condition) =>
        new
        {
            kind = Word(condition.Kind),
            severity = Word(condition.Severity),
            subject = condition.Subject.ToString(),
            placementGroup = condition.Subject.Group == default ? (ulong?)null : condition.Subject.Group.Value,
            nodeName = condition.Replica == NodeId.None ? null : condition.Replica.ToString(),
            message = condition.Message,
            remedy = condition.Remedy,
        };

    /// <summary>The heading of a condition: its severity, kind, subject and member.</summary>
    public static string Title(HealthCondition condition) =>
        $"{Word(condition.Severity)} {condition.Kind} ({condition.Subject}{(condition.Replica == NodeId.None ? "" : $", member {condition.Replica}")})";

    private static string Word(Enum value) => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());
}
