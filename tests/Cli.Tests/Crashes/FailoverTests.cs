using System.Globalization;
using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>The effects of failing nodes on a client: only a pause.</summary>
[Long]
public sealed class FailoverTests
{
    private const int Publishers = 8;

    private static readonly ConsumeOptions s_one = new() { Prefetch = 1 };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_frozen_leader_holds_up_writes_through_a_follower_for_an_election_only()
    {
        using var cluster = await Trio.StartAsync();
        var leader = await cluster.LeaderAsync();
        await using var client = await ConnectAsync(cluster.Nodes.First(node => node != leader));
        var queue = await client.Session.Queues.OpenAsync("orders", cancellationToken: Limit);
        await queue.PublishAsync(Bytes(0), default, Limit);
        leader.Pause();
        for (var i = 1; i <= 100; i++)
        {
            // The old leader stays frozen, so a write that waited for it would fail the test.
            await queue.PublishAsync(Bytes(i), default, Limit);
        }

        Assert.Equal(101UL, (await queue.StatsAsync(Limit)).Accepted);
    }

    [Fact]
    public async Task A_client_of_a_killed_node_continues_through_another_and_publishes_and_acks_once()
    {
        using var cluster = await Trio.StartAsync();
        var first = cluster.Nodes[1];
        await using var client = await ConnectAsync(first);
        var from = await client.Session.Queues.OpenAsync("from", cancellationToken: Limit);
        var to = await client.Session.Queues.OpenAsync("to", cancellationToken: Limit);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var published = 0;
        var publishers = Enumerable
            .Range(0, Publishers)
            .Select(async _ =>
            {
                while (!stop.IsCancellationRequested)
                {
                    Assert.True((await from.PublishAsync(Bytes(Interlocked.Increment(ref published)), default, Limit)).IsAccepted);
                }
            })
            .ToArray();
        var moved = new HashSet<int>();
        var moving = MoveAsync(client.Session.Queues, from, to, moved, stop.Token);
        await UntilAsync(() => moved.Count > 50);
        first.Kill();
        await UntilAsync(() => client.Session.Peer.ToString() != first.Peer);
        var (then, before) = (moved.Count, published);
        await UntilAsync(() => moved.Count > then + 50 && published > before + 50);
        await stop.CancelAsync();
        await Task.WhenAll(publishers);
        await moving;

        Assert.Equal((ulong)published, (await from.StatsAsync(Limit)).Accepted);
        while ((await from.StatsAsync(Limit)).Open > 0)
        {
            await MoveOneAsync(client.Session.Queues, from, to, moved);
        }

        Assert.Equal(Enumerable.Range(1, published), moved.Order());
        Assert.Equal((ulong)published, (await to.StatsAsync(Limit)).Accepted);
    }

    /// <summary>The node answers as before, but has no contact to a leader, like a node that is isolated from the majority.</summary>
    [Fact]
    public async Task A_client_of_a_node_without_a_leader_changes_to_a_node_with_one()
    {
        using var cluster = await Trio.StartAsync();
        var first = cluster.Nodes[1];
        await using var client = await ConnectAsync(first);
        var queue = await client.Session.Queues.OpenAsync("orders", cancellationToken: Limit);
        var member = (await first.StatusAsync())!.Node;
        await using (var other = await ConnectAsync(cluster.Nodes.First(node => node != first)))
        {
            await other.Session.Members.RemoveAsync(member, Patience.Limit, Limit);
        }

        await UntilAsync(() => client.Session.Peer.ToString() != first.Peer);
        Assert.True(first.IsRunning);
        Assert.True((await queue.PublishAsync(Bytes(1), default, Limit)).IsAccepted);
    }

    /// <summary>Moves messages from one queue to another, each in one transaction.</summary>
    private static async Task MoveAsync(QueueClient queues, MessageQueue from, MessageQueue to, HashSet<int> moved, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await MoveOneAsync(queues, from, to, moved);
        }
    }

    private static async Task MoveOneAsync(QueueClient queues, MessageQueue from, MessageQueue to, HashSet<int> moved)
    {
        await foreach (var lease in from.ConsumeAsync(s_one, Limit))
        {
            await queues.Transaction().Ack(lease).Publish(to, lease.Payload).CommitAsync(Limit);
            var number = int.Parse(Encoding.UTF8.GetString(lease.Payload.Span), CultureInfo.InvariantCulture);
            Assert.True(moved.Add(number), $"message {number} was handed out again after it was acked");
            break;
        }
    }

    private static Task<WetwareClient> ConnectAsync(WwNode node) =>
        WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default with { Timeout = Patience.Limit }, Limit);

    private static Task<bool> UntilAsync(Func<bool> holds) =>
        Patience.Until(() => Task.FromResult(holds()), static it => it, "the client to continue");

    private static byte[] Bytes(int number) => Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
