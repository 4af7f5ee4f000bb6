using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

public sealed class TestClusterMachineTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_due_timers_have_fired_and_keys_have_expired_when_the_clock_has_advanced()
    {
        await using var cluster = await TestCluster.StartAsync(1, static (options, _) => options.Hosting(), null, Limit);
        var machine = cluster.Session.Machines.Get("sum");
        await machine.ExecuteAsync("add 1"u8, "key", Limit);
        await Task.WhenAll(Enumerable.Range(0, 3_000).Select(_ => cluster.Session.DoAsync("later")));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(45), Limit);
        Assert.Equal("3001", await cluster.Session.SumAsync());
        Assert.Equal("1"u8.ToArray(), await machine.ExecuteAsync("add 1"u8, "key", Limit));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(15), Limit);
        Assert.Equal("3002"u8.ToArray(), await machine.ExecuteAsync("add 1"u8, "key", Limit));
    }

    [Fact]
    [Long]
    public async Task A_machine_survives_the_founder_right_after_the_start()
    {
        await using var cluster = await TestCluster.StartAsync(3, static (options, _) => options.Hosting(), null, Limit);
        await cluster.Session.DoAsync("add 1");
        await cluster.KillAsync(cluster.Nodes[0]);
        Assert.Equal("1", await cluster.Session.SumAsync());
    }
}
