namespace Wetware.Linearizability.Scheduling;

/// <summary>Unwinds a thread that still waits or spins when its run is over.</summary>
internal sealed class RunAbortedException() : Exception("the controlled run is over");
