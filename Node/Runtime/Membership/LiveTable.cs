using Wetware.Membership.Gossip;
using Wetware.Membership.Routing;
using Wetware.Protocol.Routing;

namespace Wetware.Host.Membership;

/// <summary>
/// The routing table without the dead nodes that it keeps for their TTL. Health and failover use it, so that a TTL of an hour does not
/// hide the loss of a voter for an hour. Runs on the gossip loop.
/// </summary>
internal sealed class LiveTable
{
    private (RoutingSnapshot Listed, RoutingSnapshot Live)? _last;

    public RoutingSnapshot Of(in RoutingSnapshot listed, GossipNode node)
    {
        if (listed.Count <= node.Count)
        {
            _last = null;
            return listed;
        }

        if (_last is { } last && last.Listed.IsSameAs(in listed) && last.Live.Count == node.Count)
        {
            return last.Live;
        }

        var live = new RoutingTable();
        foreach (ref readonly var record in listed.Select(Query.All))
        {
            if (node.TryGet(record.Peer.Tail, out _))
            {
                live.Upsert(in record, now: 0);
            }
        }

        _last = (listed, live.Snapshot());
        return _last.Value.Live;
    }
}
