using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Membership;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Membership;

/// <summary>
/// The latest snapshot of the routing table (the running nodes, as gossip knows them), and a notification of the next one. One thread
/// writes it; reading is safe for concurrent use.
/// </summary>
internal sealed class TableView(RoutingSnapshot first)
{
    private readonly Lock _gate = new();
    private readonly ChangeSignal _changed = new();
    private RoutingSnapshot _snapshot = first;

    /// <summary>The latest snapshot.</summary>
    public RoutingSnapshot Snapshot
    {
        get
        {
            lock (_gate)
            {
                return _snapshot;
            }
        }
    }

    /// <summary>
    /// Completes when a snapshot with changes is published. To miss no change, read this property first, then the snapshot, then await, and
    /// repeat.
    /// </summary>
    public Task Changed => _changed.Next;

    /// <summary>Whether this node is the only known member.</summary>
    public bool IsAlone => Snapshot.Count <= 1;

    /// <summary>The record of a peer.</summary>
    public bool TryFind(in PeerId peer, out PeerRecord record) => Snapshot.TryGet(in peer, out record);

    /// <summary>Finds the gossip record of the node with a Raft member id.</summary>
    public bool TryFind(NodeId node, out PeerRecord found)
    {
        foreach (ref readonly var record in Snapshot.Select(Query.All))
        {
            if (MemberInfo.IsOf(node, record.Peer))
            {
                found = record;
                return true;
            }
        }

        found = default;
        return false;
    }

    /// <summary>The addresses of all members except <paramref name="peer"/>.</summary>
    public IReadOnlyList<Multiaddr> AddressesBut(in PeerId peer)
    {
        var addresses = new List<Multiaddr>();
        foreach (ref readonly var record in Snapshot.Select(Query.All))
        {
            if (record.Peer != peer)
            {
                addresses.AddRange(record.Profile.Addresses);
            }
        }

        return addresses;
    }

    /// <summary>Makes a snapshot the newest.</summary>
    public void Publish(in RoutingSnapshot snapshot)
    {
        lock (_gate)
        {
            if (!snapshot.IsSameAs(in _snapshot))
            {
                _changed.Raise();
            }

            _snapshot = snapshot;
        }
    }
}
