using Wetware.Core;

namespace Wetware.Membership.Boot;

/// <summary>A packet with which peers find each other before they are members of one cluster.</summary>
/// <param name="Kind">The kind of packet.</param>
/// <param name="Namespace">The name of the cluster.</param>
/// <param name="Peer">The sender.</param>
/// <param name="Distance">
/// For a survey (a question to a multicast group): how widely it asks. About 2^Distance out of 2^32 peers answer, and from 32 on, all do.
/// </param>
/// <param name="Addresses">
/// For a response: where the peer listens, as binary multiaddrs. Addresses with unknown protocols are kept unchanged.
/// </param>
internal sealed record BootPacket(
    BootPacketKind Kind,
    string Namespace,
    PeerId Peer,
    byte Distance,
    IReadOnlyList<ReadOnlyMemory<byte>> Addresses
)
{
    /// <summary>The membership certificate that the peer shows; empty if it shows none.</summary>
    public ReadOnlyMemory<byte> Certificate { get; init; }
}
