using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Commands that reach the leader through another node.</summary>
[Long]
[Simulated]
public sealed class ForwarderTests
{
    private const int Rounds = 30;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Commands_that_share_requests_take_effect_once_and_in_their_order()
    {
        await using var cluster = await ClusterSteps.MeetAsync(2);
        await using var client = await WetwareClient.ConnectAsync(
            [cluster.Nodes[1].Addresses[0].ToString()],
            WetwareClientOptions.Default,
            Limit
        );
        Assert.DoesNotContain(await client.Session.StatusAsync(Limit), static group => group.IsLeader);
        var queue = await client.Session.Queues.OpenAsync("numbers", cancellationToken: Limit);

        // The first command waits until the node knows the name of the queue.
        var offset = (await queue.PublishAsync(new byte[8], default, Limit)).Offset + 1;
        for (var round = 0; round < Rounds; round++)
        {
            // As many as one command session may have in flight, so that none of them waits at the client.
            var results = await Task.WhenAll(
                Enumerable.Range(0, QueueLimits.SessionWindow).Select(_ => queue.PublishAsync(new byte[8], default, Limit).AsTask())
            );
            Assert.All(results, result => Assert.Equal(offset++, result.Offset));
        }

        Assert.Equal(offset, (await queue.StatsAsync(Limit)).Ready);
    }
}
