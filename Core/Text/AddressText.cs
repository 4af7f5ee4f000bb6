using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Wetware.Core.Multiformats;

namespace Wetware.Core.Text;

/// <summary>
/// Reads the address of a node: a multiaddr (libp2p's notation, such as /ip4/10.0.0.1/tcp/8822), or <c>host:port</c>, <c>[::1]:port</c>,
/// <c>:port</c>, a host or a port alone, <c>tcp://host:port</c> or <c>unix:///path</c>. <c>/p2p/PEER</c> can follow a host or a port.
/// </summary>
internal static class AddressText
{
    /// <summary>The port of an address that names none.</summary>
    public const ushort DefaultPort = 8822;

    private const string Forms = "write host:port, as in 127.0.0.1:8822, or a multiaddr, as in /ip4/127.0.0.1/tcp/8822";

    private static readonly SearchValues<char> s_ipCharacters = SearchValues.Create("0123456789abcdefABCDEF.:");

    /// <summary>Reads an address, or says what is wrong with it.</summary>
    /// <param name="text">The text from the user.</param>
    /// <param name="noHost">
    /// The address to use if the text has no host, as in <c>:port</c>: all interfaces for a listener, and loopback for a client.
    /// </param>
    /// <param name="address">The address.</param>
    /// <param name="error">The error in one line.</param>
    public static bool TryParse(
        string text,
        IPAddress noHost,
        [NotNullWhen(true)] out Multiaddr? address,
        [NotNullWhen(false)] out string? error
    )
    {
        if (Multiaddr.TryParse(text, out address, out error))
        {
            return true;
        }

        text = text.Trim();
        if (text.StartsWith('/'))
        {
            return Multiaddr.TryParse(WithLowerProtocols(text), out address, out error);
        }

        if (text.StartsWith("unix:/", StringComparison.OrdinalIgnoreCase))
        {
            return Multiaddr.TryParse("/unix/" + text[5..].TrimStart('/'), out address, out error);
        }

        text = text.StartsWith("tcp://", StringComparison.OrdinalIgnoreCase) ? text[6..] : text;
        var end = text.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash ? slash : text.Length;
        var rest = WithLowerProtocols(text[end..]);
        if (!TrySplit(text[..end], out var host, out var port) || !(rest is "" or "/" || rest.StartsWith("/p2p", StringComparison.Ordinal)))
        {
            error = Forms;
            return false;
        }

        var ip = host is "" ? noHost : IpOf(host);
        var start = ip is null
            ? $"/dns/{host.ToLowerInvariant()}"
            : $"/{(ip.AddressFamily == AddressFamily.InterNetwork ? "ip4" : "ip6")}/{ip}";
        return Multiaddr.TryParse(
            string.Create(CultureInfo.InvariantCulture, $"{start}/tcp/{port ?? DefaultPort}{rest}"),
            out address,
            out error
        );
    }

    /// <summary>Splits <c>host:port</c>, of which either part can be missing. A port alone means localhost.</summary>
    /// <param name="text">The text from the user.</param>
    /// <param name="host">An IP address without brackets, or a name; empty for <c>:port</c>.</param>
    /// <param name="port">The port; null if the text has none.</param>
    public static bool TrySplit(string text, out string host, out ushort? port)
    {
        var colon = text.LastIndexOf(':');
        var digits = text[(colon + 1)..];
        var isNumber = digits.Length > 0 && digits.All(char.IsAsciiDigit);
        (host, port) = (text, null);
        if (text.IndexOf(':', StringComparison.Ordinal) < colon && text[0] != '[')
        {
            // Refuse an IPv6 address without brackets if it is ambiguous: the end of ::1:2020 can be a port or a part of the address.
            return IpOf(text) is not null && !(isNumber && IpOf(text[..colon]) is not null);
        }

        if (isNumber)
        {
            if (!ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                return false;
            }

            (host, port) = (colon < 0 ? "localhost" : text[..colon], number);
        }

        if (host is ['[', .. var inner, ']'])
        {
            host = inner;
            return IpOf(host) is { AddressFamily: AddressFamily.InterNetworkV6 };
        }

        return host is "" ? port is not null : IpOf(host) is not null || IsName(host);
    }

    /// <summary>
    /// Parses a host as an IP address; null for a name other than localhost. It is stricter than IPAddress.TryParse, which also accepts
    /// 127.1, and reads 010.0.0.1 as octal.
    /// </summary>
    public static IPAddress? IpOf(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? IPAddress.Loopback
        : host.AsSpan().ContainsAnyExcept(s_ipCharacters) || !IPAddress.TryParse(host, out var ip) ? null
        : ip.AddressFamily == AddressFamily.InterNetworkV6 || ip.ToString() == host ? ip
        : null;

    /// <summary>
    /// Whether a host is a valid DNS name. One that ends in a number is refused as a mistyped IP address, which a resolver might complete
    /// in its own way.
    /// </summary>
    private static bool IsName(string host) =>
        host.Length <= 253
        && (host.EndsWith('.') ? host[..^1] : host).Split('.') is var labels
        && labels.All(static label =>
            label is [not '-', ..] and { Length: <= 63 } && label.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
        )
        && !labels[^1].All(char.IsAsciiDigit)
        && !IPAddress.TryParse(host, out _);

    /// <summary>Converts the protocol names of a multiaddr to lower case. Values, such as peer ids and paths, keep their case.</summary>
    private static string WithLowerProtocols(string text)
    {
        var parts = text.Split('/');
        for (var i = 1; i < parts.Length && MultiaddrProtocol.Find(parts[i].ToLowerInvariant()) is { } protocol; i++)
        {
            parts[i] = parts[i].ToLowerInvariant();
            i = protocol == MultiaddrProtocol.Unix ? parts.Length : i + (protocol.ValueBytes == 0 ? 0 : 1);
        }

        return string.Join('/', parts);
    }
}
