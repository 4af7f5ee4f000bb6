using System.ComponentModel;
using Wetware.Core;
using Wetware.Protocol.Routing;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A peer in the routing table.</summary>
internal sealed record PeerRecord(
    string Name,
    string Peer,
    string Server,
    string Host,
    string Version,
    [property: Description("Each is KEY=VALUE.")] IReadOnlyList<string> Labels,
    IReadOnlyList<string> Addresses
)
{
    public static PeerRecord Of(ClusterRecord record) =>
        new(
            NodeName.Of(record.Peer),
            record.Peer.ToString(),
            record.Server.ToString(),
            record.Host,
            record.Version,
            record.Meta,
            [.. record.Addresses.Select(static address => address.ToString())]
        );
}
