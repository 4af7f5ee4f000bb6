using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Text;

namespace Wetware.Client.Net;

/// <summary>Converts between multiaddrs and end points of sockets: TCP over ip4, ip6 and dns, and Unix sockets.</summary>
internal static class Endpoints
{
    /// <summary>Parses an address on which to accept connections.</summary>
    /// <exception cref="WetwareOptionsException">The address is malformed, or this node cannot listen on it.</exception>
    public static Multiaddr ParseListen(string text)
    {
        var address = Parse(text, "listen address", IPAddress.Any);
        if (ToEndPoint(address) is null or DnsEndPoint)
        {
            throw new WetwareOptionsException(
                $"listen address '{text}': a node can only listen on an IP address and a port, as in 127.0.0.1:8822, or on /unix/PATH"
            );
        }

        return address;
    }

    /// <summary>Reads an address to dial.</summary>
    /// <exception cref="WetwareOptionsException">The address is malformed, or this node cannot dial it.</exception>
    public static Multiaddr ParseDial(string text)
    {
        var address = Parse(text, "address", IPAddress.Loopback);
        var isWhole = !address.TrySplitCircuit(out var relay) || !address.Peer.IsNone;
        if (ToEndPoint(relay ?? address) is null || !isWhole)
        {
            throw new WetwareOptionsException(
                $"address '{text}': only /ip4|ip6|dns/…/tcp/PORT and /unix/PATH can be dialled, "
                    + "and /p2p-circuit/p2p/PEER behind one of these"
            );
        }

        return address;
    }

    /// <summary>Reads an address that a node advertises. A relayed address need not end with the node's own id.</summary>
    /// <exception cref="WetwareOptionsException">The address is malformed, or others cannot dial it.</exception>
    public static Multiaddr ParseAdvertised(string text)
    {
        var address = Parse(text, "address", IPAddress.Any);
        return !address.TrySplitCircuit(out var relay) ? ParseDial(address.ToString())
            : ToEndPoint(relay) is not null && !relay.Peer.IsNone ? address
            : throw new WetwareOptionsException($"address '{text}': name the relay, as in /ip4/10.0.0.1/tcp/9000/p2p/RELAY/p2p-circuit");
    }

    /// <summary>The end point for a socket; null if this node does not support the address.</summary>
    public static EndPoint? ToEndPoint(Multiaddr address)
    {
        IPAddress? ip = null;
        string? name = null;
        var family = AddressFamily.Unspecified;
        EndPoint? found = null;
        foreach (var component in address)
        {
            var protocol = component.Protocol;
            if (protocol == MultiaddrProtocol.Ip4 || protocol == MultiaddrProtocol.Ip6)
            {
                ip = new IPAddress(component.Value);
            }
            else if (protocol == MultiaddrProtocol.Dns || protocol == MultiaddrProtocol.Dns4 || protocol == MultiaddrProtocol.Dns6)
            {
                name = component.Text;
                family =
                    protocol == MultiaddrProtocol.Dns4 ? AddressFamily.InterNetwork
                    : protocol == MultiaddrProtocol.Dns6 ? AddressFamily.InterNetworkV6
                    : AddressFamily.Unspecified;
            }
            else if (protocol == MultiaddrProtocol.Tcp)
            {
                found =
                    ip is not null ? new IPEndPoint(ip, component.Port)
                    : name is not null ? new DnsEndPoint(name, component.Port, family)
                    : null;
            }
            else if (protocol == MultiaddrProtocol.Unix)
            {
                return SocketPath.ToEndPoint(component.Text);
            }
            else if (protocol == MultiaddrProtocol.P2pCircuit || (protocol != MultiaddrProtocol.P2p && found is null))
            {
                // In a relayed address, the part before /p2p-circuit is the address of the relay, not of the peer.
                return null;
            }
        }

        return found;
    }

    /// <summary>
    /// Whether two lists resolve to the same non-empty set of end points. Relayed addresses have no end point, and are ignored.
    /// </summary>
    public static bool AreSame(IEnumerable<Multiaddr> one, IEnumerable<Multiaddr> other) =>
        one.Select(ToEndPoint).OfType<EndPoint>().ToHashSet() is { Count: > 0 } points
        && points.SetEquals(other.Select(ToEndPoint).OfType<EndPoint>());

    /// <summary>The address of a bound socket, with its peer id.</summary>
    public static Multiaddr FromEndPoint(EndPoint endPoint, PeerId peer)
    {
        var text = endPoint switch
        {
            IPEndPoint { AddressFamily: AddressFamily.InterNetworkV6 } ip6 => string.Create(
                CultureInfo.InvariantCulture,
                $"/ip6/{ip6.Address}/tcp/{ip6.Port}"
            ),
            IPEndPoint ip4 => string.Create(CultureInfo.InvariantCulture, $"/ip4/{ip4.Address}/tcp/{ip4.Port}"),
            UnixDomainSocketEndPoint unix => "/unix" + SocketPath.InAddress(unix),
            _ => throw new WetwareOptionsException($"cannot listen on {endPoint}"),
        };
        return ToPeer(Multiaddr.Parse(text), peer);
    }

    /// <summary>
    /// Adds a peer id to an address that does not contain one. In text, a Unix path extends to the end of a multiaddr, so no peer id can
    /// follow it.
    /// </summary>
    public static Multiaddr ToPeer(Multiaddr address, PeerId peer) =>
        address.TryFind(MultiaddrProtocol.Unix, out _) || !address.Peer.IsNone ? address : address.Append(Multiaddr.Parse("/p2p/" + peer));

    /// <summary>Removes the peer id from an address, so that any node may answer there.</summary>
    public static Multiaddr WithoutPeer(Multiaddr address) => Multiaddr.Parse(address.ToString().Split("/p2p/")[0]);

    private static Multiaddr Parse(string text, string what, IPAddress noHost) =>
        !AddressText.TryParse(text, noHost, out var address, out var error) ? throw new WetwareOptionsException($"{what} '{text}': {error}")
        : address.TryFind(MultiaddrProtocol.Unix, out var path) && SocketPath.ToEndPoint(path.Text) is null
            ? throw new WetwareOptionsException($"{what} '{text}': {SocketPath.Refusal}")
        : address;
}
