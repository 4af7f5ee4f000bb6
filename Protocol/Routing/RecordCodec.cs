using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Wire;

namespace Wetware.Protocol.Routing;

/// <summary>Decodes the records of a node's routing table.</summary>
internal static class RecordCodec
{
    /// <summary>Decodes a change. Returns null if its kind is unknown.</summary>
    public static ClusterChange? Read(Change.Reader wire) =>
        wire.Which switch
        {
            Change.Which.Joined => new ClusterChange(ClusterChangeKind.Joined, Read(wire.Joined)),
            Change.Which.Updated => new ClusterChange(ClusterChangeKind.Updated, Read(wire.Updated)),
            Change.Which.Left => new ClusterChange(ClusterChangeKind.Left, Read(wire.Left)),
            _ => null,
        };

    /// <summary>Decodes a record. It omits addresses with unknown protocols.</summary>
    public static ClusterRecord Read(Record.Reader wire)
    {
        var meta = new string[wire.Meta.Count];
        for (var i = 0; i < meta.Length; i++)
        {
            meta[i] = wire.Meta[i].ToString();
        }

        var addresses = new List<Multiaddr>();
        foreach (var bytes in wire.Addrs)
        {
            if (Multiaddr.TryFromBytes(bytes.Span, out var address))
            {
                addresses.Add(address);
            }
        }

        return new ClusterRecord(
            PeerId.TryFromBytes(wire.Peer.Utf8, out var peer) ? peer : PeerId.None,
            new ServerId(wire.Server),
            wire.Seq,
            TimeSpan.FromMilliseconds(wire.Ttl),
            wire.Host.ToString(),
            meta,
            addresses
        )
        {
            Version = wire.Version.ToString(),
        };
    }
}
