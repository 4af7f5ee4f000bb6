using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Checks a finished drill against its rows in the <see cref="RemedyTable"/>: each health condition must have appeared with the listed
/// remedy, and must be gone.
/// </summary>
internal static class RemedyCheck
{
    public static async Task RunAsync(Drill drill, string name)
    {
        var seen = drill
            .Nodes.SelectMany(static node => node.Seen)
            .Concat(drill.Seen)
            .ToLookup(static one => one.Kind, static one => one.Remedy);
        foreach (var (kind, _, remedy) in RemedyTable.Rows.Where(row => row.Drill == name))
        {
            Violation.Unless(seen[kind].Any(), $"the drill has never seen the condition {kind}");
            Violation.Unless(
                seen[kind].Any(text => text.Contains(remedy, StringComparison.Ordinal)),
                $"the drill follows '{remedy}', but the remedy of {kind} is '{string.Join("' or '", seen[kind].Distinct())}'"
            );

            // ClockAhead may remain, because the cluster's clock never goes back.
            foreach (var node in kind == ConditionKind.ClockAhead ? [] : drill.Nodes)
            {
                Violation.Unless(!await node.HasAsync(kind), $"{node} still has the condition {kind}");
            }
        }
    }
}
