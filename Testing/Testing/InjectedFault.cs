namespace Wetware.Testing;

/// <summary>A fault that <see cref="SimulatedCluster.InjectFaultsAsync"/> has applied.</summary>
/// <param name="Host">The name of the host.</param>
/// <param name="Kind">What happened to the host.</param>
/// <param name="At">When the fault began, in virtual time since the start of the run.</param>
/// <param name="Duration">How long the fault lasted.</param>
public sealed record InjectedFault(string Host, SimulatedFaults Kind, TimeSpan At, TimeSpan Duration);
