namespace Wetware.Linearizability;

/// <summary>What a passing test of <see cref="Linearizable"/> has compared of one operation.</summary>
/// <param name="Name">The operation.</param>
/// <param name="Calls">The number of its calls that were judged.</param>
/// <param name="DistinctResults">The number of different results among them. Counting stops at 1,000.</param>
public sealed record OperationSummary(string Name, long Calls, int DistinctResults)
{
    internal const int ResultsMax = 1_000;

    /// <summary>The parts of its results that were not compared in some calls, each with the reason.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = ValueList<string>.None;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Name}: {DistinctResults}{(DistinctResults == ResultsMax ? " or more" : "")} distinct {(DistinctResults == 1 ? "result" : "results")} in {Calls} calls";
}
