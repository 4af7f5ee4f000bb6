using System.Net;
using System.Net.Sockets;

namespace Wetware.Cli.Tests.Addresses;

/// <summary>Forwards connections from one port of this host to another, as a router or a container's host does.</summary>
internal sealed class Door : IDisposable
{
    private readonly TcpListener _listener;

    public Door(int port, int behind)
    {
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _ = AcceptAsync(behind);
    }

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(int behind)
    {
        try
        {
            while (true)
            {
                _ = ForwardAsync(await _listener.AcceptTcpClientAsync(CancellationToken.None), behind);
            }
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            // The door is closed.
        }
    }

    private static async Task ForwardAsync(TcpClient outside, int behind)
    {
        using (outside)
        using (var inside = new TcpClient())
        {
            await inside.ConnectAsync(IPAddress.Loopback, behind);
            await Task.WhenAny(
                outside.GetStream().CopyToAsync(inside.GetStream(), CancellationToken.None),
                inside.GetStream().CopyToAsync(outside.GetStream(), CancellationToken.None)
            );
        }
    }
}
