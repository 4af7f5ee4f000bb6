using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>
/// A routing table at one moment. Creating it copies a few references. It is immutable. Any thread can read it if it was passed on with a
/// memory barrier. The garbage collector frees it.
/// </summary>
public readonly struct RoutingSnapshot
{
    private readonly IndexNode? _byPeer;
    private readonly IndexNode? _byServer;
    private readonly IndexNode? _byHost;
    private readonly IndexNode? _byMeta;

    internal RoutingSnapshot(
        SlotStore records,
        int count,
        IndexNode? byPeer,
        IndexNode? byServer,
        IndexNode? byHost,
        IndexNode? byMeta,
        IndexNode? byNumber
    )
    {
        Records = records;
        Count = count;
        _byPeer = byPeer;
        _byServer = byServer;
        _byHost = byHost;
        _byMeta = byMeta;
        ByNumber = byNumber;
    }

    /// <summary>How many records there are.</summary>
    public int Count { get; }

    internal SlotStore Records { get; }

    /// <summary>The root of the index of <see cref="NumericKey"/>s; null if no label has a number.</summary>
    internal IndexNode? ByNumber { get; }

    /// <summary>The records that match a query. They are read one by one, during the enumeration.</summary>
    public QueryResults Select(Query query) => new(this, query);

    /// <summary>Returns the first record that matches a query; false if there is none.</summary>
    public bool TryFirst(Query query, out PeerRecord record)
    {
        foreach (ref readonly var first in Select(query))
        {
            record = first;
            return true;
        }

        record = default;
        return false;
    }

    /// <summary>Returns the record of a peer; false if there is none.</summary>
    public bool TryGet(in PeerId peer, out PeerRecord record)
    {
        Span<byte> text = stackalloc byte[Base58.DigitsMax];
        return TryFirst(Query.Match(IndexKey.Create(IndexKind.Peer, text[..Base58.Encode(peer.Bytes, text)])), out record);
    }

    /// <summary>Whether both snapshots have the same records, because the table did not change between them.</summary>
    public bool IsSameAs(in RoutingSnapshot other) => SlotStore.NextDifference(Records, other.Records, 0) < 0;

    internal IndexNode? Root(IndexKind kind) =>
        kind switch
        {
            IndexKind.Peer => _byPeer,
            IndexKind.Server => _byServer,
            IndexKind.Host => _byHost,
            _ => _byMeta,
        };
}
