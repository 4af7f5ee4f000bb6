namespace Wetware.Linearizability;

/// <summary>What a passing test has covered.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Runs">The total number of runs of all its generated programs.</param>
/// <param name="OverlappingRuns">The number of runs in which calls overlapped.</param>
/// <param name="Calls">The calls of all runs. A call that was left waiting, as the model allows, has an unknown outcome.</param>
public sealed record FuzzSummary(ulong Seed, long Runs, long OverlappingRuns, CallCounts Calls)
{
    /// <summary>What a test of <see cref="Linearizable"/> has compared of each operation. Empty for other tests.</summary>
    public IReadOnlyList<OperationSummary> Operations { get; init; } = ValueList<OperationSummary>.None;

    /// <summary>What the test has not checked, such as a timer that never fired.</summary>
    public IReadOnlyList<Gap> Unchecked { get; init; } = ValueList<Gap>.None;

    /// <summary>
    /// The lines of your code that no run under controlled schedules has reached, with one entry for each method. Only classes that some
    /// run has entered are covered.
    /// </summary>
    public IReadOnlyList<string> Unreached { get; init; } = ValueList<string>.None;

    /// <summary>The lines of your code that were reached, but never while another thread was in the middle of its work.</summary>
    public IReadOnlyList<string> NeverOverlapped { get; init; } = ValueList<string>.None;

    /// <summary>Says that the budget of steps has allowed only a few runs, and how to get more; null if it has allowed enough.</summary>
    internal string? ShortSearch { get; init; }

    /// <inheritdoc/>
    public override string ToString() =>
        $"seed {Seed}: {Runs} runs, {OverlappingRuns} of them with overlap; calls: {Calls}"
        + (ShortSearch is null ? "" : $"\nshort search: {ShortSearch}")
        + string.Concat(Operations.Select(static one => $"\ncompared: {one}"))
        + string.Concat(Unchecked.Select(static gap => $"\n{gap.Line}"))
        + string.Concat(Unreached.Select(static lines => $"\nnever reached: {lines}"))
        + string.Concat(NeverOverlapped.Select(static lines => $"\nnever overlapped: {lines}"));

    internal FuzzSummary Plus(CallCounts run) => new(Seed, Runs + 1, OverlappingRuns + Math.Sign(run.Overlapping), Calls.Plus(run));

    /// <exception cref="LinearizabilityException">The user can close a gap, and has not accepted it.</exception>
    internal void RequireChecked(AcceptedGaps accepted)
    {
        if (accepted.FindFailing(Unchecked) is { } gap)
        {
            throw new LinearizabilityException($"unchecked: {gap}\n{gap.Mend}\n{gap.Acceptance}\n{this}") { Seed = Seed };
        }
    }

    /// <exception cref="LinearizabilityException">The test has checked nothing.</exception>
    internal FuzzSummary RequireCoverage(long overlappingRunsMin, string remedy)
    {
        if (Calls.Known > 0 && OverlappingRuns >= overlappingRunsMin)
        {
            return this;
        }

        var problem =
            Calls.Known == 0
                ? "no call had a known outcome, so nothing was checked"
                : $"calls {(OverlappingRuns == 0 ? "never" : "hardly ever")} overlapped, so no race was checked; {remedy}";
        throw new LinearizabilityException($"{problem}\n{this}") { Seed = Seed };
    }
}
