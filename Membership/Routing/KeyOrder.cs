using Wetware.Protocol.Routing;

namespace Wetware.Membership.Routing;

/// <summary>Compares index rows with the key of a query.</summary>
internal static class KeyOrder
{
    /// <summary>
    /// Zero if the row matches the key, which can be a prefix. Negative if the row is before all matching rows, and positive if it is after
    /// them.
    /// </summary>
    public static int Order(this IndexKey key, in IndexEntry entry)
    {
        if (key.Kind == IndexKind.Server)
        {
            return key.Order(entry.Head);
        }

        var byPeer = key.Kind == IndexKind.Peer;
        return key.Order(byPeer ? entry.Peer : entry.Key!, byPeer ? entry.PeerHead : entry.Head);
    }

    /// <inheritdoc cref="Order(IndexKey, in IndexEntry)"/>
    public static int Order(this IndexKey key, Label label, ulong head)
    {
        var masked = head & key.Mask;
        if (masked != key.Head)
        {
            return masked < key.Head ? -1 : 1;
        }

        var wanted = key.Bytes;
        if (wanted.Length <= sizeof(ulong) && key.IsPrefix)
        {
            return 0;
        }

        var bytes = label.Bytes;
        return (key.IsPrefix && bytes.Length > wanted.Length ? bytes[..wanted.Length] : bytes).SequenceCompareTo(wanted);
    }

    /// <summary>Like the other overload, for a server id.</summary>
    public static int Order(this IndexKey key, ulong server) => (server & key.Mask).CompareTo(key.Head);
}
