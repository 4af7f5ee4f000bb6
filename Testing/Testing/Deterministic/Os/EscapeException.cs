namespace Wetware.Testing.Deterministic.Os;

/// <summary>Simulated code has used something that the seed does not control.</summary>
internal sealed class EscapeException(string message) : Exception(message);
