namespace Wetware.Queue.Applications;

/// <summary>The state of an application's state machine at one log entry, ready to be saved on any thread.</summary>
/// <param name="WriteHead">
/// Writes what is replicated beside the application's state. It returns the hash of that state, which a load must reproduce; null if the
/// application computes none.
/// </param>
/// <param name="WriteState">Writes the application's state. Exceptions of the state machine pass through it.</param>
/// <param name="IsCopy">Whether the state was copied, so that entries can be applied while it is written.</param>
internal sealed record MachineSnapshot(Func<Stream, ulong?> WriteHead, Action<Stream> WriteState, bool IsCopy)
{
    public void Write(Stream output)
    {
        _ = WriteHead(output);
        WriteState(output);
    }
}
