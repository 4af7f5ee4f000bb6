using System.Net;
using System.Net.Sockets;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Free ports that a node can keep over its restarts. They are below the range for outgoing connections. Otherwise, such a connection could
/// take the port while the node is down. For the same reason, each is reserved against other callers on this computer: by binding the UDP
/// port <see cref="Count"/> above it.
/// </summary>
internal static class Ports
{
    private const int First = 10_000;
    private const int Count = 10_000;

    /// <summary>Reserves a port until the process ends.</summary>
    public static int Take()
    {
        // The socket has no owner from here on, and no finalizer closes it.
        Reserve(out var port).SafeHandle.SetHandleAsInvalid();
        return port;
    }

    /// <summary>Reserves a port until the returned socket is disposed.</summary>
    /// <exception cref="SocketException">No port is free.</exception>
    public static Socket Reserve(out int port)
    {
        for (var attempt = 1; ; attempt++)
        {
            port = First + Random.Shared.Next(Count);
            var reservation = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            try
            {
                reservation.Bind(new IPEndPoint(IPAddress.Loopback, port + Count));
                using var stream = new TcpListener(IPAddress.Loopback, port);
                stream.Start();
                using var datagrams = new UdpClient(new IPEndPoint(IPAddress.Loopback, port));
                return reservation;
            }
            catch (SocketException)
            {
                reservation.Dispose();
                if (attempt == Count)
                {
                    throw;
                }
            }
        }
    }
}
