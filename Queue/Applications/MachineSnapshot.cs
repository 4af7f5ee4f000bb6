namespace Wetware.Queue.Applications;

/// <summary>The state of an application's state machine at one log entry, ready to be saved.</summary>
/// <param name="Write">Writes the snapshot, on any thread. Exceptions of the state machine pass through it.</param>
/// <param name="IsCopy">Whether the state was copied, so that entries can be applied while it is written.</param>
/// <param name="Digest">The hash of the application's state, which a load must reproduce; null if the application computes none.</param>
internal sealed record MachineSnapshot(Action<Stream> Write, bool IsCopy, ulong? Digest);
