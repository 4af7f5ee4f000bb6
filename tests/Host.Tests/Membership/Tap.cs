using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Wetware.Host.Tests.Membership;

/// <summary>
/// A proxy in front of a node, which advertises the proxy's address instead of its own. It forwards all traffic and records a copy.
/// </summary>
internal sealed class Tap : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _connections;
    private readonly Socket _datagrams = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly IPEndPoint _node;
    private readonly List<Task> _tasks = [];

    private Tap(TcpListener connections, int node)
    {
        _connections = connections;
        _node = new IPEndPoint(IPAddress.Loopback, node);
        _datagrams.Bind(connections.LocalEndpoint);
        _tasks.Add(PassDatagramsAsync());
        _tasks.Add(AcceptAsync());
    }

    public int Port => ((IPEndPoint)_connections.LocalEndpoint).Port;

    public ConcurrentQueue<byte[]> Datagrams { get; } = new();

    public ConcurrentQueue<byte[]> Stream { get; } = new();

    /// <param name="node">The port of the node, for connections and datagrams.</param>
    public static Tap Start(int node)
    {
        while (true)
        {
            var connections = new TcpListener(IPAddress.Loopback, 0);
            connections.Start();
            try
            {
                return new Tap(connections, node);
            }
            catch (SocketException)
            {
                // The port is taken for datagrams.
                connections.Stop();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _connections.Stop();
        _datagrams.Dispose();
        foreach (var task in _tasks)
        {
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _stop.Dispose();
    }

    private async Task PassDatagramsAsync()
    {
        var buffer = new byte[65_536];
        while (true)
        {
            var came = await _datagrams.ReceiveFromAsync(buffer, SocketFlags.None, new IPEndPoint(IPAddress.Any, 0), _stop.Token);
            Datagrams.Enqueue(buffer[..came.ReceivedBytes]);
            await _datagrams.SendToAsync(buffer.AsMemory(0, came.ReceivedBytes), SocketFlags.None, _node, _stop.Token);
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            var caller = await _connections.AcceptTcpClientAsync(_stop.Token);
            _ = ConnectAsync(caller);
        }
    }

    private async Task ConnectAsync(TcpClient caller)
    {
        using (caller)
        using (var node = new TcpClient())
        {
            await node.ConnectAsync(_node, _stop.Token);
            await Task.WhenAny(CopyAsync(caller.GetStream(), node.GetStream()), CopyAsync(node.GetStream(), caller.GetStream()));
        }
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to)
    {
        var buffer = new byte[65_536];
        while (await from.ReadAsync(buffer, _stop.Token) is > 0 and var length)
        {
            Stream.Enqueue(buffer[..length]);
            await to.WriteAsync(buffer.AsMemory(0, length), _stop.Token);
        }
    }
}
