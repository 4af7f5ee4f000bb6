using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;

namespace Wetware.Client.Net;

/// <summary>What a node tells each of its clients, so that they can continue when it fails.</summary>
/// <param name="Leader">The leader of group 1 (the Raft group of all members); none if the node knows no leader, or cannot serve.</param>
/// <param name="Leads">Whether the node itself is that leader.</param>
/// <param name="LeadsOthers">Whether the node leads a placement group (a shard) other than group 1.</param>
/// <param name="Clusters">The id of the node's cluster, followed by the ids of the earlier clusters from which it was recovered.</param>
/// <param name="Nodes">Some nodes of its cluster.</param>
internal sealed record NodeDirections(
    NodeId Leader,
    bool Leads,
    bool LeadsOthers,
    ImmutableArray<ulong> Clusters,
    IReadOnlyList<(Multiaddr Address, PeerId Peer)> Nodes
)
{
    /// <summary>The maximum number of node addresses. A client needs only one node that is alive.</summary>
    public const int NodesMax = 32;

    public static NodeDirections Read(Directions.Reader wire)
    {
        var (ids, listed) = (wire.Lineage, wire.Nodes);
        var nodes = new List<(Multiaddr, PeerId)>();
        for (var i = 0; i < Math.Min(listed.Count, NodesMax); i++)
        {
            if (Multiaddr.TryFromBytes(listed[i].Address.Span, out var address) && PeerId.TryFromBytes(listed[i].Peer.Span, out var peer))
            {
                nodes.Add((address, peer));
            }
        }

        return new(
            new NodeId(wire.Leader),
            wire.Leads,
            wire.LeadsOthers,
            [.. Enumerable.Range(0, Math.Min(ids.Count, Lineage.IdsMax)).Select(i => ids[i])],
            nodes
        );
    }

    public void Write(Directions.Builder wire)
    {
        Invariant.Check(Nodes.Count <= NodesMax);
        (wire.Leader, wire.Leads, wire.LeadsOthers) = (Leader.Value, Leads, LeadsOthers);
        var ids = wire.InitLineage(Clusters.Length);
        for (var i = 0; i < Clusters.Length; i++)
        {
            ids[i] = Clusters[i];
        }

        var listed = wire.InitNodes(Nodes.Count);
        for (var i = 0; i < Nodes.Count; i++)
        {
            var (address, peer) = Nodes[i];
            listed[i].SetAddress(address.Bytes);
            listed[i].SetPeer(peer.Bytes);
        }
    }

    /// <summary>Whether this node's cluster was recovered from the cluster of <paramref name="other"/>, and so replaces it.</summary>
    public bool Supersedes(NodeDirections other) => other.Clusters is [var id, ..] && Clusters.IndexOf(id) > 0;
}
