using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>
/// A socket's membership in a multicast group, on one network interface or on several. Calls of <c>Send</c> must not overlap.
/// </summary>
internal sealed class MulticastGroup
{
    /// <summary>
    /// Milliseconds after which a send lists the network interfaces again, because an interface can get its address after the node starts.
    /// </summary>
    private const long RefreshMs = 900;

    private readonly Socket _socket;
    private readonly Socket _receiver;
    private readonly bool _isOnAll;
    private readonly BootScope? _scope;
    private readonly NodeNetwork _network;
    private readonly TimeProvider _time;
    private NetworkInterface[] _interfaces = [];
    private long _refreshedAt;

    /// <summary>Binds a borrowed socket, and joins the group.</summary>
    /// <exception cref="WetwareException">There is no such interface.</exception>
    public MulticastGroup(Socket socket, IPEndPoint group, string interfaceName, BootScope? scope, NodeNetwork network, TimeProvider time)
    {
        _network = network;
        _time = time;
        _socket = socket;
        _scope = scope;
        _isOnAll = interfaceName == BootTarget.AllInterfaces;
        EndPoint = group;
        _receiver = Bind() ? socket : scope?.FindHolder(group) ?? socket;
        if (_isOnAll)
        {
            Refresh();
        }
        else
        {
            _interfaces = [FindInterface(network, interfaceName)];
            Join(_interfaces[0]);
        }
    }

    public IPEndPoint EndPoint { get; }

    private bool IsVersion4 => EndPoint.AddressFamily == AddressFamily.InterNetwork;

    private SocketOptionLevel Level => IsVersion4 ? SocketOptionLevel.IP : SocketOptionLevel.IPv6;

    public static bool IsLoopback(NetworkInterface network) => network.NetworkInterfaceType == NetworkInterfaceType.Loopback;

    /// <summary>Finds a network interface by name. The name "lo" stands for the loopback interface on every system.</summary>
    public static NetworkInterface FindInterface(NodeNetwork network, string name)
    {
        var all = network.ListInterfaces();
        return Array.Find(all, one => one.Name == name)
            ?? Array.Find(all, one => name == "lo" && IsLoopback(one))
            ?? throw new WetwareException(
                $"there is no network interface '{name}'; there are {string.Join(", ", all.Select(static one => one.Name))}"
            );
    }

    /// <summary>Lets other sockets bind the same port as this socket, which must not be bound yet.</summary>
    public static void SharePort(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, optionValue: true);
        if (OperatingSystem.IsLinux() && socket.AddressFamily == AddressFamily.InterNetwork)
        {
            // Turn off IP_MULTICAST_ALL. With it, the socket would receive the groups that any socket of the host has joined, on any
            // interface (ip(7)).
            const int MulticastAll = 49;
            try
            {
                socket.SetRawSocketOption((int)SocketOptionLevel.IP, MulticastAll, BitConverter.GetBytes(0));
            }
            catch (SocketException)
            {
                // Emulators of Linux can lack the option.
            }
        }
    }

    /// <summary>Sends on each interface.</summary>
    public void Send(ReadOnlySpan<byte> datagram)
    {
        if (_isOnAll && _time.GetElapsedTime(_refreshedAt).TotalMilliseconds >= RefreshMs)
        {
            Refresh();
        }

        foreach (var network in _interfaces)
        {
            try
            {
                var selector =
                    AddressOnMac(network) is { } own ? BitConverter.ToInt32(own.GetAddressBytes())
                    : IsVersion4 ? IPAddress.HostToNetworkOrder(IndexOf(network))
                    : IndexOf(network);
                _socket.SetSocketOption(Level, SocketOptionName.MulticastInterface, selector);

                // A time to live of 0 keeps datagrams on this host, whichever route the system picks for them (RFC 1112, section 6.1).
                _socket.SetSocketOption(Level, SocketOptionName.MulticastTimeToLive, IsLoopback(network) ? 0 : 1);
                _socket.SendTo(datagram, SocketFlags.None, EndPoint);
            }
            catch (SocketException)
            {
                // The request will be repeated, and the other interfaces may work.
            }
        }
    }

    /// <summary>
    /// Binds the socket. Returns false if a node has bound the port exclusively, as on Windows. That node then receives the group's
    /// datagrams on its own socket, and replies to the ephemeral port that this socket binds instead.
    /// </summary>
    private bool Bind()
    {
        var any = IsVersion4 ? IPAddress.Any : IPAddress.IPv6Any;
        SharePort(_socket);
        try
        {
            // Bind to the group's address, so as not to take unicast datagrams from a node at the same port. Windows does not allow binding
            // to a multicast address.
            _socket.Bind(OperatingSystem.IsWindows() ? new IPEndPoint(any, EndPoint.Port) : EndPoint);
            return true;
        }
        catch (SocketException failure) when (failure.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            _socket.Bind(new IPEndPoint(any, 0));
            return false;
        }
    }

    private void Refresh()
    {
        _refreshedAt = _time.GetTimestamp();
        var all = _network.ListInterfaces();
        var usable = Array.FindAll(all, one =>
            (IsLoopback(one) || one is { SupportsMulticast: true, OperationalStatus: OperationalStatus.Up or OperationalStatus.Unknown })
            && AddressOf(one) is not null
            && _scope?.Includes(one) != false
        );
        _interfaces = usable.Length > 0 ? usable : Array.FindAll(all, IsLoopback);
        foreach (var network in _interfaces)
        {
            try
            {
                Join(network);
            }
            catch (SocketException)
            {
                // The socket has already joined the group on this interface, or the interface has just disappeared.
            }
        }
    }

    private void Join(NetworkInterface network)
    {
        object membership =
            AddressOnMac(network) is { } own ? new MulticastOption(EndPoint.Address, own)
            : IsVersion4 ? new MulticastOption(EndPoint.Address, IndexOf(network))
            : new IPv6MulticastOption(EndPoint.Address, IndexOf(network));
        _receiver.SetSocketOption(Level, SocketOptionName.AddMembership, membership);
    }

    private int IndexOf(NetworkInterface network) =>
        IsVersion4 ? network.GetIPProperties().GetIPv4Properties().Index : network.GetIPProperties().GetIPv6Properties().Index;

    private IPAddress? AddressOf(NetworkInterface network) =>
        network.GetIPProperties().UnicastAddresses.FirstOrDefault(one => one.Address.AddressFamily == EndPoint.AddressFamily)?.Address;

    /// <summary>
    /// The interface's IPv4 address on macOS, which cannot reliably select an interface by index (dotnet/corefx#25699); otherwise null.
    /// </summary>
    private IPAddress? AddressOnMac(NetworkInterface network) => OperatingSystem.IsMacOS() && IsVersion4 ? AddressOf(network) : null;
}
