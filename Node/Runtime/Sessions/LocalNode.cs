using System.Text;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>The identity of this node.</summary>
/// <param name="Peer">The peer id of the node.</param>
/// <param name="Server">The id of this run of the node, which changes at each restart.</param>
/// <param name="Namespace">The name of the cluster.</param>
/// <param name="HostName">The name of the host on which the node runs.</param>
/// <param name="Gate">The release of the node, and the cluster level (format version) that other nodes must support.</param>
internal sealed record LocalNode(PeerId Peer, ServerId Server, string Namespace, string HostName, LevelGate Gate)
{
    /// <summary>
    /// Whether the session has asked for peer ids in base58, because the client's Cap'n Proto library refuses raw bytes in a text field.
    /// </summary>
    public bool HasTextPeerIds { get; init; }

    /// <summary>The services of the modules that the node lacks.</summary>
    public IReadOnlyList<string> Absent { get; init; } = [];

    /// <summary>Writes this identity into the wire form of a session.</summary>
    public void Write(Session.Local.Builder wire)
    {
        wire.SetPeer(HasTextPeerIds ? Encoding.ASCII.GetBytes(Peer.ToString()) : Peer.Bytes);
        wire.Server = Server.Value;
        wire.SetHost(HostName);
        wire.SetVersion(Gate.Own.Version);
        Gate.Own.Write(wire.InitRelease());
        Protocol.TextList.Write(wire.InitAbsent(Absent.Count), Absent);
    }
}
