using System.Net;
using Wetware.Core;

namespace Wetware.Membership.Boot;

/// <summary>
/// The addresses of a network, each once, in an order that does not look like a scan: a counter is combined with a random mask by exclusive
/// or. The network and broadcast addresses are left out, unless the network has only one or two addresses.
/// </summary>
internal sealed class AddressRange
{
    /// <summary>
    /// The maximum number of host bits of a network that is crawled, which means that each of its addresses is asked for a peer. That is
    /// sixteen million addresses, which take a day at 200 per second. Larger networks are refused.
    /// </summary>
    public const int HostBitsMax = 24;

    private readonly byte[] _network;
    private readonly int _hostBits;
    private readonly uint _mask;
    private uint _next;

    /// <summary>The range of a network.</summary>
    /// <param name="address">Any address of the network.</param>
    /// <param name="networkBits">The number of leading bits that its addresses share.</param>
    /// <param name="prng">Decides the order.</param>
    /// <exception cref="MembershipException">The network is too large to crawl, or the prefix is longer than an address.</exception>
    public AddressRange(IPAddress address, int networkBits, ref Prng prng)
    {
        _network = address.GetAddressBytes();
        var bits = _network.Length * 8;
        if (networkBits < 0 || networkBits > bits)
        {
            throw new MembershipException($"CIDR overflow: /{networkBits} is longer than an address of {bits} bits");
        }

        _hostBits = bits - networkBits;
        if (_hostBits > HostBitsMax)
        {
            throw new MembershipException($"/{networkBits} is too wide to crawl; /{bits - HostBitsMax} is the widest");
        }

        _mask = (uint)prng.Below(1UL << _hostBits);
        Invariant.Check(_mask >> _hostBits == 0);
        for (var bit = 0; bit < _hostBits; bit++)
        {
            _network[^(1 + (bit / 8))] &= (byte)~(1 << (bit % 8));
        }
    }

    /// <summary>Returns the next address; false if there are no more.</summary>
    public bool TryNext(out IPAddress address)
    {
        var size = 1U << _hostBits;
        while (_next < size)
        {
            var host = _next++ ^ _mask;
            if (_hostBits > 1 && (host == 0 || host == size - 1))
            {
                continue;
            }

            address = At(host);
            return true;
        }

        address = IPAddress.None;
        return false;
    }

    private IPAddress At(uint host)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes = bytes[.._network.Length];
        _network.CopyTo(bytes);
        for (var i = 0; i < sizeof(uint); i++)
        {
            bytes[^(1 + i)] |= (byte)(host >> (8 * i));
        }

        return new IPAddress(bytes);
    }
}
