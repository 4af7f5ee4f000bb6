namespace Wetware.Core.Multiformats;

/// <summary>A protocol of multiaddrs (https://github.com/multiformats/multiaddr, protocols.csv).</summary>
/// <param name="Code">The number in binary addresses.</param>
/// <param name="Name">The name in text addresses.</param>
/// <param name="ValueBytes">The length of its value in bytes, or <see cref="Prefixed"/>.</param>
public sealed record MultiaddrProtocol(int Code, string Name, int ValueBytes)
{
    /// <summary>The <c>ValueBytes</c> of a protocol whose values vary in length, and so have a length prefix.</summary>
    public const int Prefixed = -1;

    /// <summary>An IPv4 address.</summary>
    public static readonly MultiaddrProtocol Ip4 = new(4, "ip4", 4);

    /// <summary>A TCP port.</summary>
    public static readonly MultiaddrProtocol Tcp = new(6, "tcp", 2);

    /// <summary>An IPv6 address.</summary>
    public static readonly MultiaddrProtocol Ip6 = new(41, "ip6", 16);

    /// <summary>The zone of the IPv6 address that follows.</summary>
    public static readonly MultiaddrProtocol Ip6Zone = new(42, "ip6zone", Prefixed);

    /// <summary>A host name of any address family.</summary>
    public static readonly MultiaddrProtocol Dns = new(53, "dns", Prefixed);

    /// <summary>A host name that resolves to IPv4.</summary>
    public static readonly MultiaddrProtocol Dns4 = new(54, "dns4", Prefixed);

    /// <summary>A host name that resolves to IPv6.</summary>
    public static readonly MultiaddrProtocol Dns6 = new(55, "dns6", Prefixed);

    /// <summary>A host name whose TXT records contain multiaddrs.</summary>
    public static readonly MultiaddrProtocol DnsAddr = new(56, "dnsaddr", Prefixed);

    /// <summary>The network interface on which to reach a multicast group. This protocol code is specific to Wetware.</summary>
    public static readonly MultiaddrProtocol Multicast = new(100, "multicast", Prefixed);

    /// <summary>
    /// Selects gradual discovery in a multicast group, which widens its search step by step. This protocol code is specific to Wetware.
    /// </summary>
    public static readonly MultiaddrProtocol Survey = new(101, "survey", 0);

    /// <summary>
    /// The length of the network prefix of the preceding address in bits, 0 to 128. This protocol code is specific to Wetware.
    /// </summary>
    public static readonly MultiaddrProtocol Cidr = new(103, "cidr", 1);

    /// <summary>A UDP port.</summary>
    public static readonly MultiaddrProtocol Udp = new(273, "udp", 2);

    /// <summary>A relayed connection: the peer before this component relays to the peer after it.</summary>
    public static readonly MultiaddrProtocol P2pCircuit = new(290, "p2p-circuit", 0);

    /// <summary>A Unix domain socket. Its path is the rest of the address.</summary>
    public static readonly MultiaddrProtocol Unix = new(400, "unix", Prefixed);

    /// <summary>A peer id.</summary>
    public static readonly MultiaddrProtocol P2p = new(421, "p2p", Prefixed);

    /// <summary>TLS.</summary>
    public static readonly MultiaddrProtocol Tls = new(448, "tls", 0);

    /// <summary>QUIC, draft 29.</summary>
    public static readonly MultiaddrProtocol Quic = new(460, "quic", 0);

    /// <summary>QUIC, RFC 9000.</summary>
    public static readonly MultiaddrProtocol QuicV1 = new(461, "quic-v1", 0);

    private static readonly MultiaddrProtocol[] s_all =
    [
        Ip4,
        Tcp,
        Ip6,
        Ip6Zone,
        Dns,
        Dns4,
        Dns6,
        DnsAddr,
        Multicast,
        Survey,
        Cidr,
        Udp,
        P2pCircuit,
        Unix,
        P2p,
        Tls,
        Quic,
        QuicV1,
    ];

    /// <summary>Finds a protocol by its code. Returns null if it is unknown.</summary>
    public static MultiaddrProtocol? Find(ulong code)
    {
        foreach (var protocol in s_all)
        {
            if ((ulong)protocol.Code == code)
            {
                return protocol;
            }
        }

        return null;
    }

    /// <summary>Finds a protocol by its name. Returns null if it is unknown. <c>ipfs</c> is the old name of <c>p2p</c>.</summary>
    public static MultiaddrProtocol? Find(ReadOnlySpan<char> name)
    {
        foreach (var protocol in s_all)
        {
            if (name.SequenceEqual(protocol.Name))
            {
                return protocol;
            }
        }

        return name is "ipfs" ? P2p : null;
    }
}
