using System.Diagnostics.CodeAnalysis;
using System.Net;
using Wetware.Core.Multiformats;
using Wetware.Core.Text;

namespace Wetware.Membership.Boot;

/// <summary>
/// Where to find a first peer, as a multiaddr:
/// <code>
/// /ip4/10.0.0.1/tcp/2020                        static: dial it (any stream address, or one that ends in /p2p/ID)
/// /ip4/228.8.8.8/udp/8822/multicast/lo          survey of a multicast group, on an interface
/// /ip4/228.8.8.8/udp/8822/multicast/lo/survey   the same, in steps; the peers with the nearest ids first
/// /ip4/10.0.1.0/udp/8822/cidr/24                crawl of a network
/// /ip4/10.0.1.7/udp/8822                        one request to one port
/// lan                                           survey of the default group, on the networks of this host
/// </code>
/// </summary>
/// <param name="Kind">The kind of search.</param>
/// <param name="Address">The whole address.</param>
/// <param name="EndPoint">The destination of datagrams: the group, an address of the network, or the port; null for static.</param>
/// <param name="Interface">The network interface of a multicast group.</param>
/// <param name="NetworkBits">For a crawl: the number of leading bits that the addresses share.</param>
public sealed record BootTarget(BootKind Kind, Multiaddr Address, IPEndPoint? EndPoint, string? Interface, int NetworkBits)
{
    /// <summary>The default target: a multicast survey on the loopback interface.</summary>
    public const string Default = "/ip4/228.8.8.8/udp/8822/multicast/lo";

    /// <summary>The target that surveys the local networks by multicast.</summary>
    public const string Lan = "lan";

    /// <summary>
    /// The wildcard value of <see cref="Interface"/>: every interface on which the node listens, or all interfaces for a client.
    /// </summary>
    public const string AllInterfaces = "*";

    /// <summary>Parses a target. Returns false and a reason of one line if the text is not a target.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out BootTarget? target, [NotNullWhen(false)] out string? error)
    {
        target = null;
        text = Lan.Equals(text, StringComparison.OrdinalIgnoreCase) ? Default[..^"lo".Length] + AllInterfaces : text;
        if (!TryRead(text, out var address, out error))
        {
            return false;
        }

        var multicast = address.TryFind(MultiaddrProtocol.Multicast, out var networkInterface);
        var cidr = address.TryFind(MultiaddrProtocol.Cidr, out var bits);
        if (!address.Peer.IsNone || (!multicast && !cidr && IsStream(address)))
        {
            target = new BootTarget(BootKind.Static, address, null, null, 0);
            return true;
        }

        if (EndPointOf(address) is not { } endPoint)
        {
            error = $"unknown boot protocol: '{text}' cannot be dialed, surveyed or crawled";
            return false;
        }

        if (multicast)
        {
            return TrySurvey(address, endPoint, networkInterface.Text, cidr, out target, out error);
        }

        if (cidr && bits.Value[0] > endPoint.Address.GetAddressBytes().Length * 8)
        {
            error = $"CIDR overflow: /{bits.Value[0]} of {endPoint.Address}";
            return false;
        }

        target = new BootTarget(cidr ? BootKind.Crawl : BootKind.Port, address, endPoint, null, cidr ? bits.Value[0] : 0);
        return true;
    }

    /// <summary>
    /// Besides multiaddrs, reads a network such as 10.0.1.0/24 and a peer such as host:2020. A name without a port is not accepted, because
    /// it may be a typing error.
    /// </summary>
    private static bool TryRead(string text, [NotNullWhen(true)] out Multiaddr? address, [NotNullWhen(false)] out string? error)
    {
        if (text.Split('/') is [var network, var bits] && AddressText.IpOf(network) is { } ip && bits.Length > 0)
        {
            var family = network.Contains(':', StringComparison.Ordinal) ? "ip6" : "ip4";
            return Multiaddr.TryParse($"/{family}/{ip}/udp/{AddressText.DefaultPort}/cidr/{bits}", out address, out error);
        }

        if (
            AddressText.TrySplit(text, out var host, out var port)
            && AddressText.IpOf(host) is var one
            && (one is null ? port is null : IsGroup(one))
        )
        {
            (address, error) = (null, $"write host:port, lan, a network such as 10.0.1.0/24, or a multicast group as in {Default}");
            return false;
        }

        return AddressText.TryParse(text, IPAddress.Loopback, out address, out error);
    }

    private static bool IsGroup(IPAddress address) => address.IsIPv6Multicast || address.GetAddressBytes() is [>= 224 and < 240, _, _, _];

    private static bool TrySurvey(
        Multiaddr address,
        IPEndPoint group,
        string networkInterface,
        bool cidr,
        [NotNullWhen(true)] out BootTarget? target,
        [NotNullWhen(false)] out string? error
    )
    {
        target = null;
        error =
            cidr ? "a multicast group cannot be crawled; use a survey"
            : IsGroup(group.Address) ? null
            : $"not a multicast addr: {group.Address}";
        if (error is null)
        {
            var gradual = address.TryFind(MultiaddrProtocol.Survey, out _);
            target = new BootTarget(gradual ? BootKind.GradualSurvey : BootKind.Survey, address, group, networkInterface, 0);
        }

        return target is not null;
    }

    private static bool IsStream(Multiaddr address) =>
        address.TryFind(MultiaddrProtocol.Tcp, out _)
        || address.TryFind(MultiaddrProtocol.Unix, out _)
        || address.TryFind(MultiaddrProtocol.QuicV1, out _)
        || address.TryFind(MultiaddrProtocol.Quic, out _);

    private static IPEndPoint? EndPointOf(Multiaddr address)
    {
        var found = address.TryFind(MultiaddrProtocol.Ip4, out var ip) || address.TryFind(MultiaddrProtocol.Ip6, out ip);
        return found && address.TryFind(MultiaddrProtocol.Udp, out var udp) ? new IPEndPoint(new IPAddress(ip.Value), udp.Port) : null;
    }
}
