using System.Net;
using Wetware.Core;
using Wetware.Rpc.Transport;

namespace Wetware.Client.Net;

/// <summary>A secured connection, ready for calls.</summary>
/// <param name="Transport">The transport, which has not been started.</param>
/// <param name="Peer">The peer that proved its identity; <see cref="PeerId.None"/> without encryption.</param>
/// <param name="Binding">The binding that ties a login to this connection.</param>
internal sealed record PeerConnection(FrameTransport Transport, PeerId Peer, ChannelBinding Binding)
{
    /// <summary>The membership certificate that a dialed node has presented, unverified; empty for none.</summary>
    public ReadOnlyMemory<byte> Membership { get; init; }

    /// <summary>The two ends of a TCP connection that was dialed without an expected peer; null for any other.</summary>
    public (IPEndPoint Own, IPEndPoint Other)? Ends { get; init; }
}
