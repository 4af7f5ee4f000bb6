namespace Wetware.Linearizability.Fuzzing;

/// <summary>An invariant of the test has returned false, or a property that fails.</summary>
internal sealed class BrokenInvariantException(string? name, params string[] details)
    : Exception($"the invariant '{name}' does not hold after all calls{string.Concat(details.Select(static line => $"\n  {line}"))}");
