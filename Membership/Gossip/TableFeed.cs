using Wetware.Core;
using Wetware.Membership.Routing;

namespace Wetware.Membership.Gossip;

/// <summary>
/// Keeps a routing table equal to the gossip protocol's view (its list of live members). The table drops a record when its TTL ends, so
/// each tick restarts the TTL for a slice of the view, and all are renewed well in time. Members that are removed from the view are removed
/// from the table at once, except that a dead member whose user has set a TTL stays for the rest of that TTL.
/// </summary>
internal sealed class TableFeed
{
    /// <summary>The longest interval between renewals of a record in milliseconds: a third of the shortest TTL.</summary>
    private const ulong RenewMs = 300;

    private readonly GossipNode _node;
    private readonly RoutingTable _table;
    private readonly Queue<MemberChange> _changes = new();

    // A member that is declared dead has been silent for at least this long. Only its observers know the exact time.
    private readonly ulong _silenceMs;
    private ulong _renewedAt;
    private int _next;

    internal TableFeed(GossipNode node, RoutingTable table, GossipOptions options, ulong now)
    {
        _node = node;
        _table = table;
        _silenceMs = (ulong)Math.Min(options.UnanimousMs, options.VerifyMs);
        _renewedAt = now;
        _table.Upsert(node.Own.Record, now);
    }

    internal bool TryTakeChange(out MemberChange change) => _changes.TryDequeue(out change);

    /// <summary>Applies the changes of the view.</summary>
    internal void Take(ulong now)
    {
        while (_node.TryTakeChange(out var change))
        {
            var record = change.Record.Record;
            switch (change.Kind)
            {
                case MemberChangeKind.Joined:
                    // A record that has stayed after its member's death has the higher number if the member's clock went back.
                    _table.Remove(record.Peer, out _);
                    _table.Upsert(record, now);
                    break;
                case MemberChangeKind.Updated:
                    _table.Upsert(record, now);
                    break;
                case MemberChangeKind.Died when Stays(change.Record):
                    _table.Renew(record.Peer, now - Math.Min(now, _silenceMs));
                    break;
                default:
                    _table.Remove(record.Peer, out _);
                    break;
            }

            // If the application does not take the changes, the oldest are dropped.
            if (_changes.Count >= Limits.ChangesMax)
            {
                _changes.Dequeue();
            }

            _changes.Enqueue(change);
        }
    }

    internal void Tick(ulong now)
    {
        Take(now);
        var share = Math.Min(1.0, (now - Math.Min(now, _renewedAt)) / (double)RenewMs);
        var count = Math.Min(_node.Count, (int)Math.Ceiling(share * _node.Count));
        Invariant.Check(count >= 0 && count <= _node.Count);
        _renewedAt = now;
        for (var i = 0; i < count; i++)
        {
            _next = _next + 1 < _node.Count ? _next + 1 : 0;
            _table.Renew(_node.Member(_next).Record.Peer, now);
        }

        while (_table.TryExpire(now, out var expired))
        {
            // The record of a member that is still in the view can expire only if this process was paused. Put it back into the table.
            if (_node.TryGet(expired.Peer.Tail, out var member))
            {
                _table.Upsert(member!.Record, now);
            }
        }
    }

    private bool Stays(SignedRecord dead) => dead.IsTtlSet && dead.Record.TtlMs > _silenceMs && _node.IsDeclaredDead(dead.Tail);
}
