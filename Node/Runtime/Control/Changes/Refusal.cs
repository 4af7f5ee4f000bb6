using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>Builds the error message with which a dangerous change is refused.</summary>
internal static class Refusal
{
    /// <summary>The maximum number of critical effects in the message. A dry run lists the others.</summary>
    private const int NamedMax = 5;

    /// <param name="assessment">The effects, of which at least one is critical.</param>
    /// <param name="flag">The command-line flag that confirms the change.</param>
    public static string Of(Assessment assessment, string flag)
    {
        var critical = assessment.Effects.Where(static effect => effect.Severity == ConditionSeverity.Critical).ToList();
        var more = critical.Count > NamedMax ? $"; and {critical.Count - NamedMax} more, which --dry-run lists" : "";
        var remedy = critical[0].Remedy is [var first, .. var rest] ? $" {char.ToUpperInvariant(first)}{rest}." : "";
        return $"{string.Join("; ", critical.Take(NamedMax).Select(static effect => effect.Message))}{more}.{remedy} "
            + $"If you intend the change, confirm it with {flag}";
    }
}
