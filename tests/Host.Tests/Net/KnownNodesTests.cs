using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Tests.Net;

/// <summary>The nodes to which a client can change. Nothing is dialed.</summary>
public sealed class KnownNodesTests
{
    [Fact]
    public void A_client_behind_a_relay_can_change_to_another_node_behind_it()
    {
        var relay = $"/ip4/127.0.0.1/tcp/1/p2p/{NewPeer()}/p2p-circuit";
        var (current, other) = (Multiaddr.Parse($"{relay}/p2p/{NewPeer()}"), Multiaddr.Parse($"{relay}/p2p/{NewPeer()}"));
        Assert.Equal(other.Peer, Assert.Single(new KnownNodes([current, other]).Others(current, current.Peer)).Peer);
    }

    [Fact]
    public void The_current_end_point_is_no_other_node_even_without_a_peer_id()
    {
        var (current, other) = (Multiaddr.Parse("/ip4/127.0.0.1/tcp/1"), Multiaddr.Parse("/ip4/127.0.0.1/tcp/2"));
        Assert.Equal(other.ToString(), Assert.Single(new KnownNodes([current, other]).Others(current, NewPeer())).Address.ToString());
    }

    private static PeerId NewPeer()
    {
        using var key = PeerKey.Create();
        return key.Peer;
    }
}
