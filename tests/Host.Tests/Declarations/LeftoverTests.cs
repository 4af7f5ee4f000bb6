using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Protocol.Queues;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>What no running build declares any more is a condition, and nothing else is.</summary>
[Simulated, NeedsVirtualTime, Long]
public sealed class LeftoverTests : IAsyncDisposable
{
    private readonly Copies _copies = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_renamed_queue_is_reported_after_the_rollout_while_it_has_messages(bool hasOptions)
    {
        QueueOptions? options = hasOptions ? new(AttemptsMax: 3) : null;
        var node = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<int>("new"));
        var old = await _copies.StartReadyAsync(wetware => wetware.AddQueue<int>("old", options));
        var queue = await _copies.Queues.FindAsync("old", Stop);
        await queue.PublishAsync("1"u8.ToArray(), default, Stop);
        await (await _copies.Queues.OpenAsync("never declared", default, Stop)).PublishAsync("1"u8.ToArray(), default, Stop);
        Assert.Null(await WatchAsync(node, seconds: 100));

        // A restart of the only copy that declares it.
        await _copies.StopAsync(old);
        Assert.Null(await WatchAsync(node, seconds: 50));
        old = await _copies.StartReadyAsync(wetware => wetware.AddQueue<int>("old", options));
        Assert.Null(await WatchAsync(node, seconds: 80));

        await _copies.StopAsync(old);
        Assert.Equal("queue 'old' has 1 message, but no running build declares it", await WatchAsync(node, seconds: 200));
        Assert.True(await queue.RemoveAsync(0, Stop));
        await UntilAsync(node, HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_job_that_was_rolled_back_is_reported_until_an_operator_adopts_it()
    {
        var node = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<int>("bills"));
        await _copies.StopAsync(
            await _copies.StartReadyAsync(static wetware => wetware.AddQueue<int>("bills").AddRecurring("billing", "@daily", 1))
        );

        Assert.Equal("recurring publish 'billing' still exists, but no running build declares it", await WatchAsync(node, seconds: 90));
        Assert.NotNull(await _copies.Node.Session.Recurring.GetAsync("billing", Stop));
        await _copies.Node.Session.Keys.DeleteAsync("declarations/recurring/billing", null, Stop);
        await UntilAsync(node, HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_subscriber_that_no_build_declares_is_reported_until_it_is_unsubscribed()
    {
        var node = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<int>("placed").AddSubscriber("mail", static _ => { }));
        var old = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<int>("placed").AddSubscriber("fax", static _ => { }));
        Assert.Null(await WatchAsync(node, seconds: 100));

        await _copies.StopAsync(old);
        Assert.Equal(
            "queue 'placed.fax' still subscribes to 'placed', but no running build declares it",
            await WatchAsync(node, seconds: 200)
        );
        Assert.Contains(_copies.Node.Conditions, static condition =>
            condition.Remedy.Contains("'ww queue unsubscribe placed placed.fax'", StringComparison.Ordinal)
        );
        await Client.Subscriptions.RemoveAsync(await _copies.Queues.FindPartitionedAsync("placed", Stop), "placed.fax", Stop);
        await UntilAsync(node, HealthStatus.Healthy);
        Assert.Equal(["placed.mail"], Client.Subscriptions.NamesOf(await _copies.Queues.DescribeAsync("placed", Stop)));
    }

    /// <summary>Returns the first warning of a host, which must stay ready; null if there is none for this long.</summary>
    private static async Task<string?> WatchAsync(IHost host, int seconds)
    {
        for (; seconds > 0; seconds -= 5)
        {
            await Task.Delay(TimeSpan.FromSeconds(5), Stop);
            if (await CheckAsync(host) is { Status: not HealthStatus.Healthy } check)
            {
                Assert.Equal(HealthStatus.Degraded, check.Status);
                return check.Description;
            }
        }

        return null;
    }
}
