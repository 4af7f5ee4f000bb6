namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>A trial without a mutant.</summary>
/// <param name="Trial">"seed N" of the simulator, or the name of a test.</param>
/// <param name="Time">How long it took.</param>
/// <param name="Reached">For each mutant, 1 if it would have made a difference at its own place.</param>
internal sealed record Baseline(string Trial, TimeSpan Time, byte[] Reached)
{
    public bool Reaches(int mutant) => Reached[mutant] != 0;
}
