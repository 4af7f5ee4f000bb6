using System.Net.Sockets;

namespace Wetware.Rpc.Transport;

/// <summary>
/// Enables TCP keep-alive, so that the connection to a vanished peer closes after half a minute. A peer that is alive but does not read is
/// not detected.
/// </summary>
internal static class Liveness
{
    /// <summary>Seconds of silence before the first probe.</summary>
    public const int IdleSeconds = 15;

    /// <summary>Seconds between probes.</summary>
    public const int IntervalSeconds = 5;

    /// <summary>The number of unanswered probes after which the connection closes.</summary>
    public const int QuestionsMax = 3;

    /// <summary>Enables keep-alive. Does nothing for a socket that is not TCP, such as a Unix socket.</summary>
    public static void Watch(Socket socket)
    {
        if (socket.ProtocolType == ProtocolType.Tcp)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, QuestionsMax);
        }
    }
}
