using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using Wetware.Capnp;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

public sealed class WebSocketTests
{
    [Fact]
    public async Task Each_message_is_one_frame_as_other_implementations_need_it()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.EndPoint, limit.Token);
        using var peer = Open(new NetworkStream(await listener.AcceptAsync(limit.Token), ownsSocket: true), isServer: true);
        await using var connection = RpcConnection.Start(Transports.FromWebSocket(Open(client.GetStream(), isServer: false), "peer"));
        using var bench = connection.Bootstrap<Bench.Client>();

        // The socket cannot take the first call at once, so the others are sent as a batch.
        int[] sizes = [16 << 20, 1, 1, 70_000, 0, 65_400, 1];
        var answers = sizes.Select(size => bench.Echo(new byte[size])).ToList();
        foreach (var size in sizes)
        {
            byte[] message;
            do
            {
                using var received = new MemoryStream();
                await using var reader = WebSocketStream.CreateReadableMessageStream(peer);
                await reader.CopyToAsync(received, limit.Token);
                message = received.ToArray();
                Assert.Equal(FrameStatus.Ready, FrameHeader.TryParse(message, new(), out var header));
                Assert.Equal(header.TotalBytes, message.Length);
            } while (message.Length < size);
        }

        answers.ForEach(static answer => answer.Dispose());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Long]
    public async Task A_connection_ends_with_the_closing_handshake(bool isPeerFirst)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.EndPoint, limit.Token);
        using var peer = Open(new NetworkStream(await listener.AcceptAsync(limit.Token), ownsSocket: true), isServer: true);
        await using var connection = RpcConnection.Start(Transports.FromWebSocket(Open(client.GetStream(), isServer: false), "peer"));
        if (isPeerFirst)
        {
            await peer.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, limit.Token);
        }
        else
        {
            // This peer never answers, and the connection ends all the same.
            await connection.DisposeAsync();
        }

        while ((await peer.ReceiveAsync(new byte[1024], limit.Token)).MessageType != WebSocketMessageType.Close)
        {
            // An abort message can come first.
        }

        Assert.Equal(WebSocketCloseStatus.NormalClosure, peer.CloseStatus);
        Assert.Equal(isPeerFirst ? CloseKind.PeerClosed : CloseKind.Local, (await connection.Closed).Kind);
    }

    private static WebSocket Open(Stream stream, bool isServer) => WebSocket.CreateFromStream(stream, new() { IsServer = isServer });
}
