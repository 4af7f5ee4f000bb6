namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>The result of running a simulator seed or a test without a mutant.</summary>
/// <param name="Trial">"seed N" of the simulator, or the name of a test.</param>
/// <param name="Time">How long it took.</param>
/// <param name="Reached">
/// For each mutant, 1 if the run executed the mutated code at a moment when the mutant would have behaved differently.
/// </param>
internal sealed record Baseline(string Trial, TimeSpan Time, byte[] Reached)
{
    public bool Reaches(int mutant) => Reached[mutant] != 0;
}
