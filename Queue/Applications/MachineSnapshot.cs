namespace Wetware.Queue.Applications;

/// <summary>The state of an application's state machine at one log entry, ready to be saved.</summary>
/// <param name="Write">Writes it, on any thread. It throws what the machine throws.</param>
/// <param name="IsCopy">Whether entries can be applied meanwhile.</param>
/// <param name="Digest">The digest of the application's state, which a load must reproduce; null if it has none.</param>
internal sealed record MachineSnapshot(Action<Stream> Write, bool IsCopy, ulong? Digest);
