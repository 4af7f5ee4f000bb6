using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>The networks on which a node searches for peers: those from which the node can be reached.</summary>
/// <param name="sockets">The node's sockets for datagrams. Borrowed.</param>
/// <param name="isForwarded">Whether it advertises an address beyond loopback, such as that of a relay.</param>
internal sealed class BootScope(IReadOnlyList<Socket> sockets, bool isForwarded)
{
    private readonly IPEndPoint[] _bound = [.. sockets.Select(static socket => (IPEndPoint)socket.LocalEndPoint!)];

    /// <summary>Whether only this host can reach the node. Then its search sends nothing beyond loopback.</summary>
    public bool IsLocal => !isForwarded && Array.TrueForAll(_bound, static one => IPAddress.IsLoopback(one.Address));

    public static bool IsLoopback(Multiaddr address) =>
        Endpoints.ToEndPoint(address) is IPEndPoint one && IPAddress.IsLoopback(one.Address);

    public static bool IsWildcard(IPEndPoint one) => one.Address.Equals(IPAddress.Any) || one.Address.Equals(IPAddress.IPv6Any);

    /// <summary>Whether a search sends only on loopback.</summary>
    public static bool StaysLocal(BootTarget target, NodeNetwork network) =>
        target.Interface is { } name
            ? name != BootTarget.AllInterfaces && MulticastGroup.IsLoopback(MulticastGroup.FindInterface(network, name))
            : IPAddress.IsLoopback(target.EndPoint!.Address);

    public bool Includes(NetworkInterface network) =>
        !MulticastGroup.IsLoopback(network)
        && (
            isForwarded
            || Array.Exists(_bound, one =>
                IsWildcard(one) || network.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(one.Address))
            )
        );

    /// <summary>The node's socket that is bound to the wildcard address and the port of a multicast group; null if there is none.</summary>
    public Socket? FindHolder(IPEndPoint group) =>
        sockets.ElementAtOrDefault(
            Array.FindIndex(_bound, one => IsWildcard(one) && one.Port == group.Port && one.AddressFamily == group.AddressFamily)
        );
}
