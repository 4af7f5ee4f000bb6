namespace Wetware.Client;

/// <summary>The value of an anchor (a named slot in a node's memory). Disposing it releases its program or session.</summary>
/// <param name="Kind">The kind of value.</param>
/// <param name="Data">The bytes; empty for other kinds.</param>
/// <param name="Process">
/// The program; null for other kinds. Its <see cref="RemoteProcess.Pid"/> and <see cref="RemoteProcess.Cid"/> are unknown.
/// </param>
/// <param name="Session">The session, valid until this object is disposed; null for other kinds.</param>
/// <param name="Version">A number that changes with every store; 0 if nothing was ever stored.</param>
public sealed record AnchorValue(AnchorKind Kind, ReadOnlyMemory<byte> Data, RemoteProcess? Process, WetwareSession? Session, ulong Version)
    : IDisposable
{
    internal IDisposable? Held { get; init; }

    /// <summary>Releases the program or session.</summary>
    public void Dispose()
    {
        Process?.Dispose();
        Held?.Dispose();
    }
}
