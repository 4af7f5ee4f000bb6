namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>What has become of a mutant.</summary>
/// <param name="Mutant">The mutant.</param>
/// <param name="Simulator">How the simulator killed it; null if it did not.</param>
/// <param name="Test">The test that killed it; null if none did, or the simulator had already killed it.</param>
/// <param name="Label">Why it may survive the simulator; null if nobody has explained it.</param>
internal sealed record Fate(Mutation Mutant, string? Simulator, string? Test, Label? Label)
{
    public bool IsKilled => Simulator is not null || Test is not null;

    /// <summary>Whether the simulator has seen an invariant fail, or a crash, and not only a lack of progress.</summary>
    public bool BreaksSafety => Simulator?.Contains("no progress", StringComparison.Ordinal) == false;

    /// <summary>Whether one of the simulator's oracles killed it, and not an assertion or a crash in the mutated code.</summary>
    public bool IsFoundByOracle => BreaksSafety && Simulator!.Contains("SimulationFailure", StringComparison.Ordinal);

    public override string ToString() =>
        Simulator is not null
            ? $"killed by the simulator, {Simulator}"
            : $"{(Test is null ? "SURVIVED" : $"killed by {Test}")}; {(Label is null ? "UNEXPLAINED" : $"{Label.Kind}: {Label.Reason}")}";
}
