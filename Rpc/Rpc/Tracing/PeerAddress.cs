using System.Net;

namespace Wetware.Rpc.Tracing;

/// <summary>The address of a connection's peer, as spans report it.</summary>
/// <param name="Address">An IP address, or the path of a Unix socket.</param>
/// <param name="Port">0 if there is none.</param>
/// <param name="Transport">The transport, as OpenTelemetry names it.</param>
internal sealed record PeerAddress(string Address, int Port, string Transport)
{
    /// <summary>Parses the peer's address from the name that a transport gives its peer, such as <c>10.0.0.1:5000</c>.</summary>
    /// <returns>Null if the transport has no address, such as one in memory.</returns>
    public static PeerAddress? Of(string peer)
    {
        if (IPEndPoint.TryParse(peer, out var end) && end.Port != 0)
        {
            var address = end.Address.IsIPv4MappedToIPv6 ? end.Address.MapToIPv4() : end.Address;
            return new PeerAddress(address.ToString(), end.Port, "tcp");
        }

        return peer.StartsWith('/') ? new PeerAddress(peer, 0, "unix") : null;
    }
}
