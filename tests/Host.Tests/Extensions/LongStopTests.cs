using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;
using Wetware.Client;
using Wetware.Extensions;
using Wetware.Testing;

namespace Wetware.Host.Tests.Extensions;

/// <summary>
/// Keys, and the adapters for Microsoft.Extensions, after a long stop of the cluster, which then keeps expired keys for a grace period.
/// </summary>
public sealed class LongStopTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_has_expired_during_a_stop_is_not_served()
    {
        var (clock, brief, lasting) = (new LateClock(), TimeSpan.FromMinutes(30), TimeSpan.FromDays(1));
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Clock = clock, KeepsDates = true },
            null,
            Limit
        );
        var cache = Cache();
        await cache.SetAsync("absolute", [1], new() { AbsoluteExpirationRelativeToNow = brief }, Limit);
        await cache.SetAsync("sliding", [1], new() { SlidingExpiration = brief }, Limit);
        await cache.SetAsync("both", [1], new() { SlidingExpiration = brief, AbsoluteExpirationRelativeToNow = lasting }, Limit);
        await cache.SetAsync("lasting", [1], new() { SlidingExpiration = lasting }, Limit);
        await cluster.Nodes[0].Session.Keys.PutAsync("config/brief", "1"u8.ToArray(), new() { TimeToLive = brief }, Limit);
        await cluster.Nodes[0].Session.Keys.PutAsync("config/endless", "1"u8.ToArray(), default, Limit);

        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift = TimeSpan.FromHours(8);
        await cluster.RestartAsync(cluster.Nodes[0], Limit);

        cache = Cache();
        await cache.RefreshAsync("sliding", Limit);
        Assert.Null(await cache.GetAsync("absolute", Limit));
        Assert.Null(await cache.GetAsync("sliding", Limit));
        Assert.Null(await cache.GetAsync("both", Limit));
        Assert.NotNull(await cache.GetAsync("lasting", Limit));
        var buffer = new System.Buffers.ArrayBufferWriter<byte>();
        Assert.Equal(0UL, await cluster.Nodes[0].Session.Keys.GetAsync("cache/sliding", buffer, Limit));
        Assert.Equal(0, buffer.WrittenCount);
        await cache.SetAsync("sliding", [2], new() { SlidingExpiration = brief }, Limit);
        Assert.Equal([2], await cache.GetAsync("sliding", Limit));
        using var configuration = new ConfigurationManager();
        configuration.AddWetwareKeys(cluster.Nodes[0].Session.Keys, static source => source.Timeout = TimeSpan.FromMinutes(2));
        Assert.Equal("endless", Assert.Single(configuration.GetChildren()).Key);

        IDistributedCache Cache() =>
            new ServiceCollection()
                .AddSingleton(cluster.Nodes[0].Session)
                .AddSingleton<TimeProvider>(clock)
                .AddWetwareCache()
                .Configure<WetwareAdapterOptions>(static options => options.CacheTimeout = TimeSpan.FromMinutes(2))
                .BuildServiceProvider()
                .GetRequiredService<IDistributedCache>();
    }

    [Fact]
    public async Task Reads_skip_a_key_that_has_outlived_its_time_while_conditions_and_locks_keep_it()
    {
        var (clock, brief) = (new LateClock(), TimeSpan.FromMinutes(10));
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Clock = clock, KeepsDates = true },
            null,
            Limit
        );
        var keys = cluster.Nodes[0].Session.Keys;
        var revision = await keys.PutAsync("t/brief", "1"u8.ToArray(), new() { TimeToLive = brief }, Limit);
        await keys.PutAsync("t/later", "1"u8.ToArray(), new() { TimeToLive = TimeSpan.FromHours(8) + brief }, Limit);
        var expires = (await keys.GetAsync("t/later", Limit))!.Expires!.Value;
        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift = TimeSpan.FromHours(8);
        keys = (await cluster.RestartAsync(cluster.Nodes[0], Limit)).Session.Keys;

        Assert.Null(await keys.GetAsync("t/brief", Limit));
        var later = Assert.Single(await keys.ListAsync("t/", Limit).ToListAsync(Limit));
        Assert.Equal(expires, later.Expires!.Value, TimeSpan.FromSeconds(3));
        var listing = keys.ListAndWatchAsync("t/", 0, Limit).Skip(1).TakeWhile(static change => change.Kind != KeyChangeKind.Listed);
        Assert.Equal("t/later", Assert.Single(await listing.ToListAsync(Limit)).Key);
        Assert.Equal(2, await keys.ShowingOverdue.ListAsync("t/", Limit).CountAsync(Limit));
        Assert.True(await keys.DeleteAsync("t/brief", revision, Limit));

        clock.Shift += 2 * brief;
        Assert.Null(await keys.GetAsync("t/later", Limit));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task A_setting_is_gone_before_the_first_command_after_a_stop_and_a_later_one_keeps_its_deadline(int hours)
    {
        var (clock, stop) = (new LateClock(), TimeSpan.FromHours(hours));
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Clock = clock, KeepsDates = true },
            null,
            Limit
        );
        var keys = cluster.Nodes[0].Session.Keys;
        await keys.PutAsync("config/brief", "1"u8.ToArray(), new() { TimeToLive = TimeSpan.FromMinutes(30) }, Limit);
        await keys.PutAsync("config/later", "1"u8.ToArray(), new() { TimeToLive = stop + TimeSpan.FromMinutes(10) }, Limit);
        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift = stop;
        await cluster.RestartAsync(cluster.Nodes[0], Limit);
        keys = cluster.Nodes[0].Session.Keys;

        Assert.Equal("later", Assert.Single(Load().GetChildren()).Key);
        Assert.Null(await keys.Stale.GetUnexpiredAsync("config/brief", clock, Limit));
        await keys.PutAsync("other", "1"u8.ToArray(), default, Limit);
        var configuration = Load();
        Assert.Equal("1", configuration["later"]);

        // The configuration must drop the expired key although no node is left that could announce the expiry.
        var reloaded = new TaskCompletionSource();
        using var change = ChangeToken.OnChange(configuration.GetReloadToken, () =>
        {
            // The notice of the first load can still arrive here.
            if (configuration["later"] is null)
            {
                reloaded.TrySetResult();
            }
        });
        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift += TimeSpan.FromMinutes(11);
        await reloaded.Task.WaitAsync(TimeSpan.FromMinutes(1), Limit);
        Assert.Null(configuration["later"]);

        IConfigurationRoot Load() =>
            new ConfigurationBuilder().AddWetwareKeys(keys, static source => source.Timeout = TimeSpan.FromMinutes(2)).Build();
    }

    private sealed class LateClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
