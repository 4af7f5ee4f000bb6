namespace Wetware.Testing.Deterministic.Scenarios;

/// <summary>A call or fault that a run has used.</summary>
/// <param name="Id">The number of its list, its position, and which simpler value each shrink took, separated by dots.</param>
/// <param name="Text">The value.</param>
/// <param name="Simpler">How many simpler values are worth trying.</param>
/// <param name="IsFault">Whether it is a fault or an operator's step.</param>
internal sealed record GeneratedItem(string Id, string Text, int Simpler, bool IsFault);
