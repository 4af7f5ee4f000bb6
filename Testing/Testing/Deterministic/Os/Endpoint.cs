using System.Buffers.Binary;
using System.Net;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>An IPv4 address in host byte order, and a port. IPv6 sockets see it as a mapped address.</summary>
internal readonly record struct Endpoint(uint Address, int Port)
{
    public const uint Any = 0;
    public const uint Loopback = 0x7F00_0001;

    private const byte FamilyV4 = 2;
    private const byte FamilyV6 = 10;

    public bool IsLocal => Address == Any || Address >> 24 == Loopback >> 24;

    public IPAddress Ip => new(BinaryPrimitives.ReverseEndianness(Address));

    /// <summary>
    /// Reads a <c>sockaddr</c>; null for a kind of address that the simulated network lacks, such as a Unix socket or an IPv6 address
    /// without an IPv4 equivalent.
    /// </summary>
    public static Endpoint? Read(ReadOnlySpan<byte> native)
    {
        if (native[0] is not (FamilyV4 or FamilyV6))
        {
            return null;
        }

        var port = BinaryPrimitives.ReadUInt16BigEndian(native[2..]);
        var bytes = native[0] == FamilyV4 ? native[4..8] : native[8..24];
        var ip = new IPAddress(bytes);
        if (ip.Equals(IPAddress.IPv6Loopback))
        {
            return new(Loopback, port);
        }

        var isV4 = native[0] == FamilyV4 || ip.IsIPv4MappedToIPv6 || ip.Equals(IPAddress.IPv6Any);
        return isV4 ? new(BinaryPrimitives.ReadUInt32BigEndian(bytes[^4..]), port) : null;
    }

    /// <summary>Writes a <c>sockaddr</c>, and returns its length.</summary>
    public int Write(Span<byte> native, bool isV6)
    {
        var ip =
            !isV6 ? Ip
            : Address == Any ? IPAddress.IPv6Any
            : Ip.MapToIPv6();
        var address = new IPEndPoint(ip, Port).Serialize();
        address.Buffer.Span[..Math.Min(address.Size, native.Length)].CopyTo(native);
        return address.Size;
    }

    public override string ToString() => $"{Ip}:{Port}";
}
