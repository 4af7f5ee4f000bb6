namespace Wetware.Linearizability.Reports;

/// <summary>What a check has found, as text.</summary>
/// <param name="Headline">The verdict in one line.</param>
/// <param name="Text">The headline and the explanation.</param>
/// <param name="Counterexample">
/// The positions in the history of a minimal set of operations that is not linearizable; empty if there is none.
/// </param>
/// <param name="Sections">The parts of the history to draw.</param>
internal sealed record Report(string Headline, string Text, int[] Counterexample, IEnumerable<Section> Sections)
{
    public Interleaving? Interleaving { get; init; }

    public Recording? Recording { get; init; }
}
