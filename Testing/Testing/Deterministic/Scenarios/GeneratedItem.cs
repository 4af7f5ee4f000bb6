namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>A call or fault that a run has used.</summary>
/// <param name="Id">
/// The number of its generated list, its position in that list, and the index of the simpler value that each shrinking step has chosen,
/// separated by dots.
/// </param>
/// <param name="Text">The call or fault as text, for reports.</param>
/// <param name="Simpler">How many simpler values shrinking may try in its place.</param>
/// <param name="IsFault">Whether it is a fault or an operator's step.</param>
internal sealed record GeneratedItem(string Id, string Text, int Simpler, bool IsFault);
