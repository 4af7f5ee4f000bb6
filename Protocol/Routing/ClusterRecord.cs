using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Routing;

/// <summary>A node's record of a peer.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Server">Identifies this run of the peer's process. It changes when the peer restarts.</param>
/// <param name="Seq">The number of its latest heartbeat.</param>
/// <param name="Ttl">The time after the latest heartbeat at which the record expires.</param>
/// <param name="Host">The host name; empty if the peer does not tell it.</param>
/// <param name="Meta">Its labels, each "key=value", in byte order.</param>
/// <param name="Addresses">The addresses for connections.</param>
public sealed record ClusterRecord(
    PeerId Peer,
    ServerId Server,
    ulong Seq,
    TimeSpan Ttl,
    string Host,
    IReadOnlyList<string> Meta,
    IReadOnlyList<Multiaddr> Addresses
)
{
    /// <summary>The version of its software; empty if it does not say.</summary>
    public string Version { get; init; } = "";
}
