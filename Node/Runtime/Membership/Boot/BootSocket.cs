using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>A datagram socket for boot packets: in a multicast group, or for questions to single addresses.</summary>
internal sealed class BootSocket : IDisposable
{
    /// <summary>One byte more than the largest packet, to detect longer ones.</summary>
    private const int BufferBytes = Wetware.Membership.Limits.BootDatagramBytesMax + 1;

    private readonly Socket _socket;

    private BootSocket(Socket socket, IPEndPoint? group)
    {
        _socket = socket;
        Group = group;
    }

    /// <summary>The multicast group; null if it is in none.</summary>
    public IPEndPoint? Group { get; }

    /// <summary>Opens the socket that a target needs.</summary>
    /// <param name="target">Not static.</param>
    /// <param name="answers">
    /// Whether other nodes must reach the socket: a crawl of a network asks the target's port at every address.
    /// </param>
    /// <exception cref="WetwareException">The socket cannot be opened.</exception>
    public static BootSocket Open(BootTarget target, bool answers)
    {
        var endPoint = target.EndPoint!;
        var socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            if (target.Interface is { } name)
            {
                JoinGroup(socket, endPoint, name);
                return new BootSocket(socket, endPoint);
            }

            var any = AnyAddress(socket);
            if (!answers || target.Kind != BootKind.Crawl || !TryBind(socket, new IPEndPoint(any, endPoint.Port)))
            {
                // Another node of this machine uses the port, or this node does not answer.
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

    /// <summary>Uses a socket that another component reads from, only to send answers. It is not disposed.</summary>
    public static BootSocket Of(Socket socket) => new(socket, group: null);

    /// <summary>Sends a datagram. A failure counts as a lost datagram.</summary>
    public void Send(ReadOnlySpan<byte> datagram, IPEndPoint to)
    {
        try
        {
            _socket.SendTo(datagram, SocketFlags.None, to);
        }
        catch (SocketException)
        {
            // The question will be repeated.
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

    private static void JoinGroup(Socket socket, IPEndPoint group, string name)
    {
        var chosen = FindInterface(name);
        var properties = chosen.GetIPProperties();
        if (chosen.NetworkInterfaceType == NetworkInterfaceType.Loopback)
        {
            // Datagrams without a hop stay on this machine, whichever route the system picks for them (RFC 1112, section 6.1).
            var level = group.AddressFamily == AddressFamily.InterNetwork ? SocketOptionLevel.IP : SocketOptionLevel.IPv6;
            socket.SetSocketOption(level, SocketOptionName.MulticastTimeToLive, 0);
        }

        // Every node of a machine is in the group, each with its own socket on the same port. On Linux, a socket that is not bound to the
        // group would also receive the groups that other sockets have joined.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, optionValue: true);
        socket.Bind(OperatingSystem.IsLinux() ? group : new IPEndPoint(AnyAddress(socket), group.Port));
        var own = properties.UnicastAddresses.FirstOrDefault(one => one.Address.AddressFamily == group.AddressFamily)?.Address;
        if (OperatingSystem.IsMacOS() && own is { AddressFamily: AddressFamily.InterNetwork })
        {
            // macOS does not select an IPv4 interface reliably by its index (dotnet/corefx#25699).
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(group.Address, own));
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, BitConverter.ToInt32(own.GetAddressBytes()));
        }
        else if (group.AddressFamily == AddressFamily.InterNetwork)
        {
            var index = properties.GetIPv4Properties().Index;
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(group.Address, index));
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, IPAddress.HostToNetworkOrder(index));
        }
        else
        {
            var index = properties.GetIPv6Properties().Index;
            socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.AddMembership, new IPv6MulticastOption(group.Address, index));
            socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastInterface, index);
        }
    }

    /// <summary>The name "lo" stands for the loopback interface of any system.</summary>
    private static NetworkInterface FindInterface(string name)
    {
        var all = NetworkInterface.GetAllNetworkInterfaces();
        return Array.Find(all, one => one.Name == name)
            ?? Array.Find(all, one => name == "lo" && one.NetworkInterfaceType == NetworkInterfaceType.Loopback)
            ?? throw new WetwareException(
                $"there is no network interface '{name}'; there are {string.Join(", ", all.Select(static one => one.Name))}"
            );
    }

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
