namespace Wetware.Testing;

/// <summary>A fault that <see cref="SimulatedCluster.InjectFaultsAsync"/> has applied.</summary>
/// <param name="Host">The name of the host.</param>
/// <param name="Kind">What happened to it.</param>
/// <param name="At">Its start, in virtual time.</param>
/// <param name="Duration">Its length.</param>
public sealed record InjectedFault(string Host, SimulatedFaults Kind, TimeSpan At, TimeSpan Duration);
