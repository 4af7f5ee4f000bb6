using System.Runtime.CompilerServices;

namespace Wetware.Membership.Routing;

/// <summary>
/// One row of an index of the routing table: the indexed value (the key, such as a host name), the peer, and the number of the storage slot
/// that holds the peer's record. Ordered by key, then by peer, so no two rows are equal. The row contains the first sixteen bytes of the
/// key and the first eight bytes of the peer id's text. They decide nearly every comparison without following a reference. In the index by
/// server id, the first eight bytes (<c>Head</c>) are the whole key. In the peer index, the key is empty.
/// </summary>
internal readonly struct IndexEntry
{
    internal readonly ulong Head;
    internal readonly ulong Neck;
    internal readonly ulong PeerHead;
    internal readonly Label? Key;
    internal readonly Label Peer;
    internal readonly int Slot;

    internal IndexEntry(Label key, Label peer, int slot)
        : this(key.Head, peer, slot)
    {
        Neck = key.Neck;
        Key = key;
    }

    internal IndexEntry(ulong head, Label peer, int slot)
    {
        Head = head;
        PeerHead = peer.Head;
        Peer = peer;
        Slot = slot;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int Compare(in IndexEntry left, in IndexEntry right)
    {
        if (left.Head != right.Head)
        {
            return left.Head < right.Head ? -1 : 1;
        }

        if (left.Neck != right.Neck)
        {
            return left.Neck < right.Neck ? -1 : 1;
        }

        // Neck holds bytes 8 to 15 of the key. If its last byte is zero, the key is shorter than 16 bytes (keys contain no zero byte), so
        // the row holds the whole key.
        if ((byte)left.Neck == 0 && left.PeerHead != right.PeerHead)
        {
            return left.PeerHead < right.PeerHead ? -1 : 1;
        }

        return CompareRest(in left, in right);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int CompareRest(in IndexEntry left, in IndexEntry right)
    {
        var byKey = Label.Compare(left.Key, right.Key);
        return byKey != 0 ? byKey : Label.Compare(left.Peer, right.Peer);
    }
}
