using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>
/// The known addresses of a cluster's nodes: those from the user, and those from the cluster's routing table. Safe for concurrent use.
/// </summary>
/// <param name="given">The addresses from the user, which are never removed.</param>
internal sealed class KnownNodes(IReadOnlyList<Multiaddr> given)
{
    private volatile IReadOnlyList<(Multiaddr Address, PeerId Peer)> _learned = [];

    public IReadOnlyList<(Multiaddr Address, PeerId Peer)> Learned => _learned;

    /// <summary>
    /// Replaces the learned addresses by those that a node has reported. If that node knows no leader, it may be cut off, so the earlier
    /// addresses are kept too.
    /// </summary>
    public void Learn(NodeDirections directions)
    {
        var named = directions.Nodes.Where(static node => Endpoints.ToEndPoint(node.Address) is not null).ToArray();
        var earlier = directions.Leader == NodeId.None ? _learned : [];
        _learned = [.. named.Union(earlier).Take(NodeDirections.NodesMax)];
    }

    /// <summary>
    /// The addresses to dial after a node was lost: first the other nodes, in random order, so that the lost node's clients spread over
    /// them.
    /// </summary>
    public IReadOnlyList<(Multiaddr Address, PeerId Peer)> Candidates(Multiaddr lostAt, PeerId lost)
    {
        var all = given.Select(static address => (Address: address, address.Peer)).Concat(_learned).ToArray();
        Random.Shared.Shuffle(all);
        return [.. all.OrderBy(known => LeadsTo(known, lostAt, lost))];
    }

    /// <summary>The known addresses, except those of the given node.</summary>
    public IEnumerable<(Multiaddr Address, PeerId Peer)> Others(Multiaddr address, PeerId peer) =>
        Candidates(address, peer).Where(known => !LeadsTo(known, address, peer));

    /// <summary>
    /// Whether a known address belongs to the given node. Both the peer id and the end point are compared, because an address from the user
    /// may name no peer, and one behind a relay has no end point.
    /// </summary>
    private static bool LeadsTo((Multiaddr Address, PeerId Peer) known, Multiaddr address, PeerId peer) =>
        known.Peer == peer || Endpoints.ToEndPoint(address)?.Equals(Endpoints.ToEndPoint(known.Address)) == true;
}
