using System.Net;
using System.Net.Sockets;
using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Decides to which addresses a crawl may connect: the public ones, and those that a rule allows. A rule is "loopback", "private", a CIDR
/// range, or an address with an optional port.
/// </summary>
internal sealed class AddressGuard
{
    /// <summary>IANA's special-purpose ranges that are not globally reachable, multicast, and the platform address of Azure.</summary>
    private static readonly IPNetwork[] Special = Networks(
        "0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 168.63.129.16/32 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 "
            + "192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3 "
            + "::/3 4000::/2 8000::/1 2001::/23 2001:db8::/32 2002::/16 3fff::/20"
    );

    /// <summary>
    /// The addresses of cloud metadata services that lie in private ranges. Allowing a whole range does not allow them: a rule must name
    /// the exact address.
    /// </summary>
    private static readonly IPNetwork[] Metadata = Networks("100.100.100.200/32 fd00:ec2::/32 fd20:ce::254/128");
    private static readonly IPNetwork Nat64 = IPNetwork.Parse("64:ff9b::/96");

    private readonly (IPNetwork Network, int Port)[] _allowed;

    public AddressGuard(IReadOnlyList<string> rules)
    {
        Invariant.Check(rules.All(IsRule));
        _allowed = [.. rules.SelectMany(Parse)];
    }

    public static bool IsRule(string text) => Parse(text).Any();

    /// <summary>
    /// The addresses of a host that needs no DNS lookup: an IP literal, or localhost (RFC 6761, section 6.3). Null for any other host.
    /// </summary>
    public static IPAddress[]? AddressesIn(string host) =>
        IPAddress.TryParse(host, out var address) ? [address]
        : ("." + host.TrimEnd('.')).EndsWith(".localhost", StringComparison.Ordinal) ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
        : null;

    public bool Allows(IPAddress address, int port)
    {
        var target = address.IsIPv4MappedToIPv6 || Nat64.Contains(address) ? new IPAddress(address.GetAddressBytes().AsSpan(12)) : address;
        var isMetadata = Array.Exists(Metadata, network => network.Contains(target));
        return !Array.Exists(Special, network => network.Contains(target))
            || Array.Exists(_allowed, rule =>
                (isMetadata ? rule.Network == Only(target) : rule.Network.Contains(target)) && (rule.Port == 0 || rule.Port == port)
            );
    }

    private static IEnumerable<(IPNetwork Network, int Port)> Parse(string rule) =>
        rule switch
        {
            "loopback" => Networks("127.0.0.0/8 ::1/128").Select(network => (network, 0)),
            "private" => Networks("10.0.0.0/8 100.64.0.0/10 172.16.0.0/12 192.168.0.0/16 fc00::/7").Select(network => (network, 0)),
            _ when IPNetwork.TryParse(rule, out var network) => [(network, 0)],
            _ when IPEndPoint.TryParse(rule, out var one) => [(Only(one.Address), one.Port)],
            _ => [],
        };

    private static IPNetwork Only(IPAddress address) => new(address, address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128);

    private static IPNetwork[] Networks(string list) => Array.ConvertAll(list.Split(' '), IPNetwork.Parse);
}
