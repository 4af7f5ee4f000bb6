namespace Wetware.Testing.Simulations;

/// <summary>A forbidden event happened during a run.</summary>
internal sealed class SimulationFailure(string message) : Exception(message);
