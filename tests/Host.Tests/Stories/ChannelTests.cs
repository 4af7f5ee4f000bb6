using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Stories;

/// <summary>Channels between nodes that communicate over sockets.</summary>
[Simulated]
public sealed class ChannelTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Long]
    public async Task A_channel_in_an_anchor_can_be_used_from_every_node()
    {
        await using var one = await StartAsync("1");
        await using var two = await StartAsync("2", one);
        await MeetAsync(one, two);
        await using var client = await ConnectAsync(one);
        var path = $"/{two.Peer}/jobs";
        using (var made = await client.Session.Channels.MakeAtAsync(path, items: 2, cancellationToken: Limit))
        {
            await made.SendAsync("first"u8.ToArray(), Limit);
            var taken = await Assert.ThrowsAnyAsync<WetwareException>(() =>
                client.Session.Channels.MakeAtAsync(path, cancellationToken: Limit)
            );
            Assert.Equal($"{path} already has a value", taken.Message);
        }

        using var atTwo = await two.Session.Channels.OpenAsync(path, Limit);
        using var atOne = await one.Session.Channels.OpenAsync(path, Limit);
        await atTwo.SendAsync("second"u8.ToArray(), Limit);
        var third = atTwo.SendAsync("third"u8.ToArray(), Limit);
        Assert.Equal(["first", "second", "third"], [await NextAsync(atOne), await NextAsync(atTwo), await NextAsync(atOne)]);
        await third.WaitAsync(s_patience, Limit);

        // A channel is sent through a channel, so that the answer reaches the sender.
        using var answers = await one.Session.Channels.MakeAsync(cancellationToken: Limit);
        await atOne.SendAsync(answers.Capability, Limit);
        using (var item = await atTwo.ReceiveAsync(Limit).WaitAsync(s_patience, Limit))
        using (var reply = RemoteChannel.From(item.Capability!))
        {
            var sent = reply.SendAsync("the answer"u8.ToArray(), Limit);
            Assert.Equal("the answer", await NextAsync(answers));
            await sent.WaitAsync(s_patience, Limit);
        }

        await atOne.CloseAsync(Limit);
        await Assert.ThrowsAsync<RemoteChannelClosedException>(() => atTwo.ReceiveAsync(Limit));
        await Assert.ThrowsAnyAsync<WetwareException>(() => one.Session.Channels.OpenAsync($"/{two.Peer}/nothing", Limit));
    }

    [Fact]
    public async Task A_lost_receiver_on_another_node_takes_no_value()
    {
        await using var one = await StartAsync("1");
        await using var two = await StartAsync("2", one);
        await MeetAsync(one, two);
        var path = $"/{two.Peer}/jobs";
        using var channel = await two.Session.Channels.MakeAtAsync(path, cancellationToken: Limit);
        await using var doomed = await ConnectAsync(one);
        using (var far = await doomed.Session.Channels.OpenAsync(path, Limit))
        {
            var first = NextAsync(far);
            await channel.SendAsync("taken"u8.ToArray(), Limit).WaitAsync(s_patience, Limit);
            Assert.Equal("taken", await first);
            var waits = far.ReceiveAsync(Limit);
            await doomed.DisposeAsync();
            await Assert.ThrowsAnyAsync<WetwareException>(() => waits);
        }

        // The node may not know yet that the receiver is gone. Then the value is lost, and the sender gets an error.
        using var here = await two.Session.Channels.OpenAsync(path, Limit);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var received = NextAsync(here);
        _ = received.ContinueWith(_ => stop.Cancel(), TaskScheduler.Default);
        var sends = 0;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            while (true)
            {
                await channel.SendAsync(Encoding.UTF8.GetBytes($"{++sends}"), stop.Token).WaitAsync(s_patience, Limit);
            }
        });
        Assert.Contains(await received, (string[])["1", "2"]);
    }

    [Fact]
    public async Task Creating_channels_requires_permission()
    {
        await using var one = await StartAsync("1", new Guests());
        await using var client = await ConnectAsync(one);
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => client.Session.Channels.MakeAsync(cancellationToken: Limit));
        Assert.StartsWith("'channels' is not granted to peer ", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            client.Session.Channels.MakeAtAsync($"/{one.Peer}/x", cancellationToken: Limit)
        );
        Assert.StartsWith("'channels' is not granted to peer ", refused.Message, StringComparison.Ordinal);
    }

    private static async Task<string> NextAsync(RemoteChannel channel)
    {
        using var item = await channel.ReceiveAsync(Limit).WaitAsync(s_patience, Limit);
        return Encoding.UTF8.GetString(item.Data.Span);
    }

    private static Task<WetwareClient> ConnectAsync(WetwareNode node) =>
        WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);

    private static async Task MeetAsync(params WetwareNode[] nodes)
    {
        foreach (var node in nodes)
        {
            while (true)
            {
                var next = node.MembersChanged;
                if ((await node.Session.Anchors.ListAsync(cancellationToken: Limit)).Count == nodes.Length)
                {
                    break;
                }

                await next.WaitAsync(s_patience, Limit);
            }
        }
    }

    private Task<WetwareNode> StartAsync(string name, WetwareNode peer) =>
        StartAsync(name, SessionPolicies.AllowAll, peer.Addresses[0].ToString());

    private Task<WetwareNode> StartAsync(string name, ISessionPolicy? policy = null, params string[] join) =>
        WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = Path.Combine(_folder, name),
                Join = join,
                SessionPolicy = policy ?? SessionPolicies.AllowAll,
            },
            cancellationToken: Limit
        );

    private sealed class Guests : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => SessionGrant.Of(ServiceNames.View, ServiceNames.Anchors);
    }
}
