using System.Net.Sockets;

namespace Wetware.Client.Net;

/// <summary>
/// The path of a Unix socket. In an address it starts with a slash, even if a Windows drive letter follows: <c>/unix/C:/run/ww</c>.
/// </summary>
internal static class SocketPath
{
    /// <summary>The error message for a path for which <see cref="ToEndPoint"/> returns null.</summary>
    public static string Refusal =>
        Socket.OSSupportsUnixDomainSockets ? "the path of a socket can have about 100 bytes" : "this system has no Unix sockets";

    /// <summary>
    /// Converts a path to an end point. Returns null if this system cannot use the path, which may come from a peer on another system.
    /// </summary>
    public static UnixDomainSocketEndPoint? ToEndPoint(string inAddress)
    {
        try
        {
            return new(OperatingSystem.IsWindows() && inAddress is ['/', _, ':', ..] ? inAddress[1..] : inAddress);
        }
        catch (Exception failure) when (failure is ArgumentOutOfRangeException or PlatformNotSupportedException)
        {
            return null;
        }
    }

    public static string InAddress(UnixDomainSocketEndPoint endPoint) =>
        endPoint.ToString() is var path && path.StartsWith('/') ? path : "/" + path;
}
