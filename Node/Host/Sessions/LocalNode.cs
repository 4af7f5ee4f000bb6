using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>The identity of this node.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Server">The run of this process.</param>
/// <param name="Namespace">The cluster.</param>
/// <param name="HostName">The machine.</param>
internal sealed record LocalNode(PeerId Peer, ServerId Server, string Namespace, string HostName)
{
    /// <summary>Writes it into a session.</summary>
    public void Write(Session.Local.Builder wire)
    {
        wire.SetPeer(Peer.Bytes);
        wire.Server = Server.Value;
        wire.SetHost(HostName);
        wire.SetVersion(WetwareTelemetry.Version);
    }
}
