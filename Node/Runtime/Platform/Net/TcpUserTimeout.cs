using System.Net.Sockets;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Sets TCP_USER_TIMEOUT on sockets. TCP keep-alive is not enough, because it checks only idle connections. With data in flight to a
/// vanished peer, Linux retransmits for 15 minutes, and the programs of that peer's session would keep running for that long.
/// </summary>
internal static class TcpUserTimeout
{
    // TCP_USER_TIMEOUT of tcp(7).
    private const int Option = 18;

    /// <summary>
    /// How long sent data may stay unacknowledged before the connection is closed. TCP_USER_TIMEOUT also overrides the keep-alive timeout,
    /// so this value equals the total time of the keep-alive probes.
    /// </summary>
    private const int Milliseconds = 30_000;

    public static void Set(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsLinux() && socket.ProtocolType == ProtocolType.Tcp)
            {
                socket.SetRawSocketOption((int)ProtocolType.Tcp, Option, BitConverter.GetBytes(Milliseconds));
            }
        }
        catch (SocketException)
        {
            // Ignore the failure: an emulator may not support this socket option.
        }
    }
}
