using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// A listener for connections and a socket for datagrams on the same port.
/// </summary>
internal sealed class ListenerPair : IDisposable
{
    /// <summary>The number of attempts to find a port that is free for both TCP and UDP. If all fail, the node does not start.</summary>
    private const int ChoicesMax = 1_000;

    private Socket? _datagrams;

    private ListenerPair(RpcListener connections, Socket? datagrams)
    {
        Connections = connections;
        _datagrams = datagrams;
    }

    /// <summary>Accepts connections.</summary>
    public RpcListener Connections { get; }

    /// <summary>
    /// Binds the listener and the datagram socket. With port 0, the system chooses a port for connections. If that port is in use for
    /// datagrams, another one is requested.
    /// </summary>
    /// <param name="network">The network of the node.</param>
    /// <param name="name">The address as the user wrote it.</param>
    /// <param name="endPoint">An address and port, or a path, which does not support datagrams.</param>
    /// <param name="bind">Creates the datagram socket, bound to the given address.</param>
    /// <exception cref="WetwareException">The address is in use, or does not belong to this host.</exception>
    public static ListenerPair Listen(NodeNetwork network, string name, EndPoint endPoint, Func<IPEndPoint, Socket> bind)
    {
        for (var left = ChoicesMax; ; left--)
        {
            var connections = Listen(network, name, endPoint);
            if (connections.EndPoint is not IPEndPoint bound)
            {
                return new ListenerPair(connections, null);
            }

            try
            {
                return new ListenerPair(connections, bind(bound));
            }
            catch (SocketException failure)
            {
                connections.Dispose();
                // Windows assigns TCP ports sequentially, and hundreds of consecutive ports can be reserved for UDP only. Binding the
                // datagram socket to one of them fails with AccessDenied, so another port is tried.
                var isReserved = OperatingSystem.IsWindows() && failure.SocketErrorCode == SocketError.AccessDenied;
                var mayRetry =
                    (isReserved || failure.SocketErrorCode == SocketError.AddressAlreadyInUse) && endPoint is IPEndPoint { Port: 0 };
                if (!mayRetry || left == 1)
                {
                    throw new WetwareException(
                        $"cannot listen on UDP {bound}: {failure.Message}; choose another address with --listen or the option Listen",
                        failure
                    );
                }
            }
        }
    }

    /// <summary>Returns the socket for datagrams, which the caller then owns. Null if there is none, or if it was already taken.</summary>
    public Socket? TakeDatagrams() => Interlocked.Exchange(ref _datagrams, null);

    public void Dispose()
    {
        Connections.Dispose();
        _datagrams?.Dispose();
    }

    private static RpcListener Listen(NodeNetwork network, string name, EndPoint endPoint)
    {
        try
        {
            return network.Listen(endPoint);
        }
        catch (SocketException failure)
        {
            throw new WetwareException(
                $"cannot listen on {name}: {failure.Message}; choose another address with --listen or the option Listen",
                failure
            );
        }
    }
}
