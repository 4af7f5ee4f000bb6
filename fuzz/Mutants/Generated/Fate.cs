namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>What has become of a mutant.</summary>
/// <param name="Mutant">The mutant.</param>
/// <param name="Simulator">How the simulator killed it; null if it did not.</param>
/// <param name="Test">The test that killed it; null if none did, or the simulator had already killed it.</param>
internal sealed record Fate(Mutation Mutant, string? Simulator, string? Test)
{
    public bool IsKilled => Simulator is not null || Test is not null;

    public override string ToString() => IsKilled ? $"killed by {Test ?? $"the simulator, {Simulator}"}" : "SURVIVED";
}
