namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// Reports the outcome for each mutant of a sample, and the mutation scores. A survivor without a label counts as one that changes
/// behaviour and breaks safety.
/// </summary>
internal static class MutationReport
{
    private const double KilledShareMin = 0.95;
    private const double SafetyShareMin = 0.90;

    /// <summary>Returns whether the scores suffice.</summary>
    public static bool Write(TextWriter output, Fate[] fates, int population, bool hasTested)
    {
        foreach (
            var fate in fates.OrderBy(static one => one.Mutant.File, StringComparer.Ordinal).ThenBy(static one => one.Mutant.Node.SpanStart)
        )
        {
            output.WriteLine($"{fate.Mutant}\n    {fate}");
        }

        output.WriteLine($"{fates.Length} mutants of {population} mutations; the labels of survivors are model-labelled");
        var missed = fates.Count(static fate => fate is { Simulator: null, Label: not { IsSafe: true } });
        var changing = fates.Count(static fate => fate is { IsKilled: false, Label: not { IsEquivalent: true } });
        var isEnough = Score("the simulator, of those that break safety", static fate => fate.BreaksSafety, missed, SafetyShareMin);
        _ = Score("the same without assertions and crashes", static fate => fate.IsFoundByOracle, missed, 0);
        return (
                !hasTested
                || Score("with the tests, of those that change behaviour", static fate => fate.IsKilled, changing, KilledShareMin)
            ) && isEnough;

        bool Score(string what, Func<Fate, bool> isKilled, int survivors, double shareMin)
        {
            var killed = fates.Count(isKilled);
            var share = survivors == 0 ? 1 : (double)killed / (killed + survivors);
            output.WriteLine($"{what}: {killed} of {killed + survivors}, {share:0.0%}{(shareMin > 0 ? $" (at least {shareMin:0%})" : "")}");
            return share >= shareMin;
        }
    }
}
