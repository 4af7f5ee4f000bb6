using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Extensions;
using Wetware.Testing;

namespace Wetware.Host.Tests.Extensions;

/// <summary>When a read of a sliding entry writes it again. The delays are in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class SlidingCacheTests
{
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(10);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(-3_600)]
    public async Task An_entry_lasts_a_window_after_each_read_of_any_copy_and_few_reads_write(int skewSeconds)
    {
        await using var cluster = await TestCluster.StartAsync(1, null, null, Limit);
        var keys = cluster.Session.Keys;
        IDistributedCache[] copies = [Cache(keys, skewSeconds), Cache(keys, skewSeconds), Cache(keys, skewSeconds)];
        await copies[0].SetAsync("a", [1], new() { SlidingExpiration = s_window }, Limit);
        var random = new Prng(Property.Seed());
        HashSet<ulong> revisions = [];
        for (var i = 0; i < 300; i++)
        {
            await Task.Delay(random.Between(1, 20), Limit);
            var readAt = DateTimeOffset.UtcNow;
            Assert.Equal([1], await copies[random.Between(0, 2)].GetAsync("a", Limit));
            var entry = (await keys.GetAsync("cache/a", Limit))!;
            Assert.InRange(entry.Expires!.Value.AddMilliseconds(2), readAt + s_window, DateTimeOffset.UtcNow + (1.06 * s_window));
            revisions.Add(entry.Revision);
            if (i % 100 == 50)
            {
                // A copy of release 0.7.0 refreshes without slack.
                await keys.PutAsync(entry.Key, entry.Value, new() { TimeToLive = s_window }, Limit);
            }
        }

        Assert.InRange(revisions.Count, 5, 50);
    }

    [Fact]
    public async Task Reads_follow_a_clock_that_a_test_advances_and_the_absolute_expiration_has_no_slack()
    {
        await using var cluster = await TestCluster.StartAsync(1, null, null, Limit);
        var cache = Cache(cluster.Session.Keys, 0);
        await cache.SetAsync("a", [1], new() { SlidingExpiration = s_window }, Limit);
        await cache.SetAsync("b", [1], new() { SlidingExpiration = s_window, AbsoluteExpirationRelativeToNow = s_window }, Limit);
        Assert.True((await cluster.Session.Keys.GetAsync("cache/b", Limit))!.Expires < DateTimeOffset.UtcNow + (1.01 * s_window));
        for (var i = 0; i < 3; i++)
        {
            await cluster.AdvanceAsync(0.9 * s_window, Limit);
            Assert.NotNull(await cache.GetAsync("a", Limit));
        }

        await cluster.AdvanceAsync(1.06 * s_window, Limit);
        Assert.Null(await cache.GetAsync("a", Limit));
    }

    private static IDistributedCache Cache(KeyClient keys, int skewSeconds) =>
        new ServiceCollection()
            .AddSingleton(keys)
            .AddSingleton<TimeProvider>(new SkewedClock(skewSeconds))
            .AddWetwareCache()
            .BuildServiceProvider()
            .GetRequiredService<IDistributedCache>();

    private sealed class SkewedClock(int seconds) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddSeconds(seconds);
    }
}
