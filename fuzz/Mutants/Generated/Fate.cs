namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>What has become of a mutant.</summary>
/// <param name="Mutant">The mutant.</param>
/// <param name="Simulator">How the simulator killed it; null if it did not.</param>
/// <param name="Test">The test, trial or drill that killed it; null if none did, or the simulator had already killed it.</param>
internal sealed record Fate(Mutation Mutant, string? Simulator, string? Test)
{
    /// <summary>The facts under which the journal has kills.</summary>
    public const string BySimulator = "simulator";
    public const string ByTests = "tests";
    public const string ByDrills = "drills";

    public bool IsKilled => Simulator is not null || Test is not null;

    /// <summary>The outcome for each mutant of a sample so far, in the order of the mutants' numbers.</summary>
    public static Fate[] Of(Schemata sample, Journal journal) =>
        Array.ConvertAll(sample.Mutants, one => new Fate(
            one,
            journal.Find(one.Id, BySimulator),
            journal.Find(one.Id, ByTests) ?? journal.Find(one.Id, ByDrills)
        ));

    public override string ToString() => IsKilled ? $"killed by {Test ?? $"the simulator, {Simulator}"}" : "SURVIVED";
}
