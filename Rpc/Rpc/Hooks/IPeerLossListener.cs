namespace Wetware.Rpc.Hooks;

/// <summary>A local object that must know whether a peer has released it, or has only lost its connection.</summary>
internal interface IPeerLossListener
{
    /// <summary>Called before the reference of a lost peer is released. Runs under the connection's lock.</summary>
    /// <returns>The object that this one only wraps, which must be told too; null if there is none.</returns>
    ClientHook? PeerLost(CloseReason reason);
}
