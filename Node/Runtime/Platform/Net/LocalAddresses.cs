using System.Net;
using System.Net.NetworkInformation;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Determines the addresses that a listener announces: the address that it is bound to, or all addresses of the host if it is bound to a
/// wildcard.
/// </summary>
internal static class LocalAddresses
{
    public static IEnumerable<Multiaddr> Announced(NodeNetwork network, EndPoint endPoint, PeerId peer) =>
        endPoint is IPEndPoint ip && (ip.Address.Equals(IPAddress.Any) || ip.Address.Equals(IPAddress.IPv6Any))
            ? OfHost(network, ip, peer)
            : [Endpoints.FromEndPoint(endPoint, peer)];

    private static IEnumerable<Multiaddr> OfHost(NodeNetwork host, IPEndPoint ip, PeerId peer)
    {
        var all = host.ListInterfaces();
        var addresses = AddressesOf(all.Where(static network => network.OperationalStatus == OperationalStatus.Up));

        // A node can start before its network interface is up. Linux has already assigned the address and accepts local connections to it,
        // so include the interfaces that are down.
        if (OperatingSystem.IsLinux() && addresses.All(IPAddress.IsLoopback))
        {
            addresses = AddressesOf(all);
        }

        return addresses.OrderBy(IPAddress.IsLoopback).Select(address => Endpoints.FromEndPoint(new IPEndPoint(address, ip.Port), peer));

        IEnumerable<IPAddress> AddressesOf(IEnumerable<NetworkInterface> networks) =>
            networks
                .SelectMany(static network => network.GetIPProperties().UnicastAddresses)
                .Select(static unicast => unicast.Address)
                .Where(address => address.AddressFamily == ip.AddressFamily && !address.IsIPv6LinkLocal);
    }
}
