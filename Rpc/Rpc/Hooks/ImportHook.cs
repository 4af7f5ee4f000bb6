namespace Wetware.Rpc.Hooks;

/// <summary>A capability that the peer exports.</summary>
internal sealed class ImportHook(ILink link, uint importId, bool isPromise) : RemoteHook(link)
{
    /// <summary>The peer's export id.</summary>
    public uint ImportId => importId;

    /// <summary>
    /// How many times the peer has sent this capability since this side last sent Release for it. Guarded by the connection's lock.
    /// </summary>
    public uint References { get; set; }

    /// <summary>Whether this is a promise that the peer has not resolved yet.</summary>
    public bool IsPromise => isPromise && Resolution is null;

    public override bool IsUnsettled => IsPromise;
}
