using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Rpc;

namespace Wetware.Host.Platform.Net;

/// <summary>The network of a node's environment: the source of its sockets, names and interfaces. Safe for concurrent use.</summary>
/// <param name="links">The network that a test cluster puts between its nodes; null outside a test cluster.</param>
[SuppressMessage("Performance", "CA1822", Justification = "Only a part that was given the network may use it.")]
internal sealed class NodeNetwork(INetwork? links = null)
{
    /// <inheritdoc cref="Dialer.Network"/>
    public INetwork? Links => links;

    public RpcListener Listen(EndPoint endPoint) => RpcListener.Listen(endPoint);

    /// <summary>Returns a socket that is not bound. The caller must dispose it.</summary>
    public Socket OpenDatagrams(AddressFamily family) => new(family, SocketType.Dgram, ProtocolType.Udp);

    /// <summary>Binds a socket for the datagrams of an address.</summary>
    /// <exception cref="SocketException">The address is in use.</exception>
    public Socket BindDatagrams(IPEndPoint endPoint, Action<Socket>? prepare = null)
    {
        var socket = OpenDatagrams(endPoint.AddressFamily);
        try
        {
            prepare?.Invoke(socket);
            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="INetwork.ConnectAsync"/>
    public async Task<Stream> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken)
    {
        if (links is not null)
        {
            return await links.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false);
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="INetwork.Reaches"/>
    public bool Reaches(EndPoint endPoint) => links?.Reaches(endPoint) != false;

    public Task<IPAddress[]> ResolveAsync(DnsEndPoint name) => Dns.GetHostAddressesAsync(name.Host, name.AddressFamily);

    public NetworkInterface[] ListInterfaces() => NetworkInterface.GetAllNetworkInterfaces();

    /// <summary>The system's table of sockets.</summary>
    public IPGlobalProperties ReadSockets() => IPGlobalProperties.GetIPGlobalProperties();

    /// <summary>The full name of the host. On Linux, it is read without loading the resolver.</summary>
    public string ReadHostName()
    {
        const string Path = "/proc/sys/kernel/hostname";
        return OperatingSystem.IsLinux() && File.Exists(Path) ? File.ReadAllText(Path).TrimEnd('\n') : AskResolver();

        static string AskResolver() => Dns.GetHostName();
    }
}
