using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Packages;

/// <summary>The features that follow a test cluster's clock. All durations are hours, so no test can pass through real waiting.</summary>
public sealed class MovedClockTests : IAsyncLifetime
{
    private static readonly TimeSpan s_hour = TimeSpan.FromHours(1);
    private static readonly ConsumeOptions s_slow = new() { Visibility = 3 * s_hour };
    private static readonly byte[] s_job = [1];
    private readonly CancellationTokenSource _limit = new(Programs.Patience.Limit);
    private TestCluster _cluster = null!;

    private QueueClient Queues => _cluster.Session.Queues;

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.StartAsync();

    public ValueTask DisposeAsync()
    {
        _limit.Dispose();
        return _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_held_lease_outlives_short_jumps_and_is_lost_by_a_long_one()
    {
        await using var client = await WetwareClient.ConnectAsync(_cluster.Addresses, _cluster.ClientOptions);
        foreach (var session in new[] { client.Session, _cluster.Nodes[0].Session })
        {
            var queue = await session.Queues.OpenAsync("jobs");
            await queue.PublishAsync(s_job);
            await using var first = await queue.ConsumeAsync(s_slow).FirstAsync(_limit.Token);
            await _cluster.AdvanceAsync(2 * s_hour);
            await _cluster.AdvanceAsync(2 * s_hour);
            Assert.Equal((false, 1UL), (first.Lost.IsCancellationRequested, (await queue.StatsAsync()).Leased));

            await _cluster.AdvanceAsync(3 * s_hour);
            Assert.True(first.Lost.IsCancellationRequested);
            var second = await queue.ConsumeAsync(s_slow).FirstAsync(_limit.Token);
            Assert.Equal(2u, second.Attempts);
            await second.AckAsync();
        }
    }

    [Fact]
    public async Task The_lease_of_a_client_that_is_gone_is_not_renewed()
    {
        var queue = await Queues.OpenAsync("jobs", new QueueOptions(AttemptsMax: 1));
        await queue.PublishAsync(s_job);
        await using (var client = await WetwareClient.ConnectAsync(_cluster.Addresses, _cluster.ClientOptions))
        {
            await (await client.Session.Queues.FindAsync("jobs")).ConsumeAsync(s_slow).FirstAsync(_limit.Token);
        }

        await _cluster.AdvanceAsync(2 * s_hour, _limit.Token);
        await _cluster.AdvanceAsync(2 * s_hour, _limit.Token);
        Assert.Equal(1UL, (await queue.StatsAsync()).Dead);
    }

    [Fact]
    public async Task A_consumer_of_partitions_keeps_its_share_and_gets_delayed_messages()
    {
        var queue = await Queues.OpenPartitionedAsync("jobs", 2);
        await queue.PublishAsync(s_job);
        await using var leases = queue.ConsumeAsync(s_slow, _limit.Token).GetAsyncEnumerator();
        Assert.True(await leases.MoveNextAsync());
        await leases.Current.NackAsync(24 * s_hour);
        var next = leases.MoveNextAsync();
        await _cluster.AdvanceAsync(24 * s_hour);
        Assert.True(await next);
        await leases.Current.AckAsync();
    }

    [Fact]
    public async Task Messages_and_keys_expire_and_watchers_hear_of_it()
    {
        var hour = (ulong)s_hour.TotalMilliseconds;
        var kept = await Queues.OpenAsync(
            "kept",
            new QueueOptions(Dedupe: true) { RetentionMilliseconds = hour, DedupeMilliseconds = hour }
        );
        var other = await Queues.OpenAsync("other");
        await kept.PublishAsync(s_job, PublishOptions.Keyed("once"));
        await other.PublishAsync(s_job, new PublishOptions { TimeToLive = s_hour });
        var revision = await _cluster.Session.Keys.PutAsync("lock", s_job, new PutOptions { TimeToLive = s_hour });
        var deleted = _cluster
            .Session.Keys.WatchAsync("lock", revision)
            .FirstAsync(static one => one.Kind == KeyChangeKind.Deleted, _limit.Token);
        await _cluster.AdvanceAsync(s_hour / 2);
        Assert.Equal((1UL, 1UL), ((await kept.StatsAsync()).Ready, (await other.StatsAsync()).Ready));
        Assert.False((await kept.PublishAsync(s_job, PublishOptions.Keyed("once"))).IsAccepted);

        // A queue may remember the key of a message for up to twice the deduplication window.
        await _cluster.AdvanceAsync(2 * s_hour);
        Assert.Equal((0UL, 0UL), ((await kept.StatsAsync()).Ready, (await other.StatsAsync()).Ready));
        Assert.True((await kept.PublishAsync(s_job, PublishOptions.Keyed("once"))).IsAccepted);
        await deleted;
    }
}
