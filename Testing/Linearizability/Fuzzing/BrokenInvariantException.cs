namespace Wetware.Linearizability.Fuzzing;

/// <summary>An invariant of the test has returned false.</summary>
internal sealed class BrokenInvariantException(string? name) : Exception($"the invariant '{name}' does not hold after all calls");
