using System.Net;
using System.Net.Sockets;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Host.Tests.Queues;

namespace Wetware.Host.Tests.Net;

/// <summary>A client behind a proxy that passes on 100 KB in a second. The sockets take a whole message at once.</summary>
[Long]
public sealed class SlowLinkTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_message_may_take_longer_than_a_node_may_be_silent()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var forwarding = ForwardAsync(proxy, Endpoints.ToEndPoint(shared.Node.Addresses[0])!);
        var address = $"/ip4/127.0.0.1/tcp/{((IPEndPoint)proxy.LocalEndpoint).Port}";
        await using (var client = await WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, Limit))
        {
            var closed = client.Closed;
            var queue = await client.Session.Queues.OpenAsync("slow", cancellationToken: Limit);
            await queue.PublishAsync(new byte[800_000], cancellationToken: Limit);
            Assert.False(closed.IsCompleted);
        }

        await forwarding;
    }

    private static async Task ForwardAsync(TcpListener proxy, EndPoint target)
    {
        using var accepted = await proxy.AcceptTcpClientAsync(Limit);
        using var dialed = new TcpClient();
        await dialed.ConnectAsync((IPEndPoint)target, Limit);
        var (client, node) = (accepted.GetStream(), dialed.GetStream());
        await Task.WhenAny(node.CopyToAsync(client, Limit), TrickleAsync(client, node));
    }

    private static async Task TrickleAsync(Stream from, Stream to)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var piece = new byte[10_000];
        while (await pace.WaitForNextTickAsync(Limit) && await from.ReadAsync(piece, Limit) is > 0 and var count)
        {
            await to.WriteAsync(piece.AsMemory(0, count), Limit);
        }
    }
}
