using Wetware.Client;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Packages;

/// <summary>The package Wetware.Testing, as its page shows it.</summary>
public sealed class TestClusterTests
{
    [Fact]
    public async Task A_month_passes_at_once_and_survives_the_leader()
    {
        await using var cluster = await TestCluster.StartAsync(nodes: 3);
        var reminders = await cluster.Session.Queues.OpenAsync("reminders");
        await reminders.PublishPooledAsync("renew"u8.ToArray(), new PublishOptions { Delay = TimeSpan.FromDays(30) });

        await cluster.AdvanceAsync(TimeSpan.FromDays(29));
        Assert.Equal(0UL, (await reminders.StatsAsync()).Ready);

        var leader = await cluster.GetLeaderAsync();
        await leader.StopAsync();
        await cluster.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.Equal(1UL, (await reminders.StatsAsync()).Ready);

        var restarted = await cluster.RestartAsync(leader);
        await restarted.WhenReadyAsync().WaitAsync(Programs.Patience.Limit);
        await restarted.Session.Keys.PutAsync("lock", "me"u8.ToArray(), new PutOptions { TimeToLive = TimeSpan.FromHours(1) });
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Null(await cluster.Session.Keys.GetAsync("lock"));
    }
}
