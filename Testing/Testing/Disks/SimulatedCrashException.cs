namespace Wetware.Testing.Disks;

/// <summary>The simulated host has lost power. The code that receives this exception is dead, and must not use the disk again.</summary>
internal sealed class SimulatedCrashException() : Exception("the simulated host crashed");
