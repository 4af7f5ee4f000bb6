using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core.Text;

namespace Wetware.Raft.Driver;

/// <summary>The address of a member, which is also its name in the group.</summary>
internal static class MemberAddress
{
    /// <summary>Whether a text can name a member on some transport. Such a text is safe to print.</summary>
    public static bool IsName(ReadOnlySpan<byte> text) =>
        text.Length is > 0 and <= DriverLimits.AddressLengthMax && !text.ContainsAnyExceptInRange((byte)'!', (byte)'~');

    /// <summary>Returns the one spelling of <c>host:port</c>. Fails for an address that no peer could connect to.</summary>
    public static bool TryNormalize(string text, [NotNullWhen(true)] out string? address)
    {
        address = null;
        if (!text.Contains(':', StringComparison.Ordinal) || !AddressText.TrySplit(text, out var host, out var port))
        {
            return false;
        }

        if (host.Length == 0 || port is null or 0)
        {
            return false;
        }

        if (!IPAddress.TryParse(host, out var ip))
        {
            address = FormattableString.Invariant($"{host.ToLowerInvariant()}:{port}");
        }
        else if (!ip.Equals(IPAddress.Any) && !ip.Equals(IPAddress.IPv6Any))
        {
            address = new IPEndPoint(ip, port.Value).ToString();
        }

        return address is not null;
    }

    /// <summary>A hash that is the same in every process and release.</summary>
    public static ulong Hash(IEnumerable<string> addresses)
    {
        var text = string.Join(' ', addresses.Order(StringComparer.Ordinal));
        var hash = SHA256.HashData(Encoding.ASCII.GetBytes(text));
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }
}
