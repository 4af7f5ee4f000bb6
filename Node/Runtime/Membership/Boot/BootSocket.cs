using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>A UDP socket for boot (peer discovery) packets: in a multicast group, or for requests to single addresses.</summary>
internal sealed class BootSocket : IDisposable
{
    /// <summary>One byte more than the largest packet, to detect longer ones.</summary>
    private const int BufferBytes = Wetware.Membership.Limits.BootDatagramBytesMax + 1;

    private readonly Socket _socket;
    private readonly MulticastGroup? _group;

    private BootSocket(Socket socket, MulticastGroup? group)
    {
        _socket = socket;
        _group = group;
    }

    /// <summary>The multicast group; null if it is in none.</summary>
    public IPEndPoint? Group => _group?.EndPoint;

    /// <summary>Opens the socket that a target needs.</summary>
    /// <param name="target">The place to search. It must not be the fixed address of a peer.</param>
    /// <param name="answers">
    /// Whether this node answers the requests of others. For a network scan, the socket then binds the target's port, because other nodes
    /// send their requests to that port at every address.
    /// </param>
    /// <param name="network">The network.</param>
    /// <param name="time">The clock.</param>
    /// <param name="scope">Where the node listens; null for a client.</param>
    /// <exception cref="WetwareException">The socket cannot be opened.</exception>
    public static BootSocket Open(BootTarget target, bool answers, NodeNetwork network, TimeProvider time, BootScope? scope = null)
    {
        var endPoint = target.EndPoint!;
        var socket = network.OpenDatagrams(endPoint.AddressFamily);
        try
        {
            if (target.Interface is { } name)
            {
                return new BootSocket(socket, new MulticastGroup(socket, endPoint, name, scope, network, time));
            }

            var any = AnyAddress(socket);
            if (!answers || target.Kind != BootKind.Crawl || !TryBind(socket, new IPEndPoint(any, endPoint.Port)))
            {
                // Bind an ephemeral port: another node on this host has the target's port, or this node need not answer requests.
                socket.Bind(new IPEndPoint(any, 0));
            }

            return new BootSocket(socket, group: null);
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            throw new WetwareException($"cannot look for peers at {target.Address}: {failure.Message}", failure);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Wraps a socket that another component reads from, only to send answers. That component owns the socket, so the result must not be
    /// disposed.
    /// </summary>
    public static BootSocket Of(Socket socket) => new(socket, group: null);

    /// <summary>Sends a datagram. A failure counts as a lost datagram.</summary>
    public void Send(ReadOnlySpan<byte> datagram, IPEndPoint to)
    {
        try
        {
            if (to.Equals(Group))
            {
                _group!.Send(datagram);
            }
            else
            {
                _socket.SendTo(datagram, SocketFlags.None, to);
            }
        }
        catch (SocketException)
        {
            // The discovery request will be repeated.
        }
        catch (ObjectDisposedException)
        {
            // The node is stopping.
        }
    }

    /// <summary>Receives until it is cancelled or the socket is closed.</summary>
    public async Task ReceiveAsync(Action<BootDatagram> deliver, CancellationToken cancellationToken)
    {
        var buffer = new byte[BufferBytes];
        var any = new IPEndPoint(AnyAddress(_socket), 0);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var received = await _socket.ReceiveFromAsync(buffer, SocketFlags.None, any, cancellationToken).ConfigureAwait(false);
                deliver(new BootDatagram(buffer.AsSpan(0, received.ReceivedBytes).ToArray(), (IPEndPoint)received.RemoteEndPoint, this));
            }
            catch (SocketException)
            {
                // An earlier datagram met a closed port, or a received one was too long.
            }
            catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    public void Dispose() => _socket.Dispose();

    private static IPAddress AnyAddress(Socket socket) =>
        socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;

    private static bool TryBind(Socket socket, IPEndPoint endPoint)
    {
        try
        {
            socket.Bind(endPoint);
            return true;
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
