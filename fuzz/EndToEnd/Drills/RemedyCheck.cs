using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>After a drill of the <see cref="RemedyTable"/>, its conditions have appeared with the remedies that it follows, and are gone.</summary>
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

            // The cluster's clock never goes back.
            foreach (var node in kind == ConditionKind.ClockAhead ? [] : drill.Nodes)
            {
                Violation.Unless(!await node.HasAsync(kind), $"{node} still has the condition {kind}");
            }
        }
    }
}
