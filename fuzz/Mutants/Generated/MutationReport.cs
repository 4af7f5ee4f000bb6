namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Reports the outcome for each mutant of a sample, and the mutation score. Every survivor counts, even a harmless one.</summary>
internal static class MutationReport
{
    public static void Write(TextWriter output, List<(MutationScope Scope, int Population, Fate[] Fates)> parts)
    {
        Fate[] all = [.. parts.SelectMany(static part => part.Fates)];
        foreach (
            var fate in all.OrderBy(static one => one.Mutant.File, StringComparer.Ordinal).ThenBy(static one => one.Mutant.Node.SpanStart)
        )
        {
            output.WriteLine($"{fate.Mutant}\n    {fate}");
        }

        parts.ForEach(part => Score($"{part.Scope.Project}, from {part.Population} mutations", part.Fates));
        Score("mutation score", all);

        void Score(string what, Fate[] fates)
        {
            var killed = fates.Count(static fate => fate.IsKilled);
            var simulated = fates.Count(static fate => fate.Simulator is not null);
            output.WriteLine($"{what}: {killed} of {fates.Length}, {(double)killed / fates.Length:0.0%}; {simulated} by the simulator");
        }
    }
}
