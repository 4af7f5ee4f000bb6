using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>The identity of this node.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Server">The run of this process.</param>
/// <param name="Namespace">The cluster.</param>
/// <param name="HostName">The machine.</param>
/// <param name="Gate">The release of the node, and the level that other nodes must support.</param>
internal sealed record LocalNode(PeerId Peer, ServerId Server, string Namespace, string HostName, LevelGate Gate)
{
    /// <summary>Writes it into a session.</summary>
    public void Write(Session.Local.Builder wire)
    {
        wire.SetPeer(Peer.Bytes);
        wire.Server = Server.Value;
        wire.SetHost(HostName);
        wire.SetVersion(Gate.Own.Version);
        Gate.Own.Write(wire.InitRelease());
    }
}
