using Wetware.Core.Multiformats;

namespace Wetware.Host.Membership.Boot;

/// <summary>An event for the search for peers. Invariant: exactly one of the fields is set.</summary>
internal readonly record struct BootEvent
{
    /// <summary>A datagram that one of the node's sockets received.</summary>
    public BootDatagram? Datagram { get; init; }

    /// <summary>The node's addresses. Once they are set, the node answers the discovery requests of others.</summary>
    public IReadOnlyList<Multiaddr>? Addresses { get; init; }
}
