using Wetware.Host;

namespace Wetware.Testing.Tests;

/// <summary>Kill, pause, partition and heal, on real nodes.</summary>
[Long]
public sealed class ClusterFaultTests
{
    [Fact]
    public async Task The_others_continue_without_a_leader_that_is_cut_off_paused_or_killed()
    {
        await using var cluster = await TestCluster.StartAsync(3, static (options, _) => options with { Insecure = true });

        var isolated = await cluster.GetLeaderAsync();
        cluster.Partition(isolated);
        await WriteAsync(cluster, isolated, "a");
        Assert.Null(await isolated.Session.Keys.Stale.GetAsync("a"));
        cluster.Heal();
        Assert.NotNull(await isolated.Session.Keys.GetAsync("a"));

        var paused = await cluster.GetLeaderAsync();
        await cluster.PauseAsync(paused);
        var frozen = paused.Groups[0].Term;
        var successor = await WriteAsync(cluster, paused, "b");
        Assert.Equal(frozen, paused.Groups[0].Term);
        cluster.Resume(paused);
        Assert.NotNull(await paused.Session.Keys.GetAsync("b"));

        await cluster.KillAsync(successor);
        Assert.True(successor.Completion.IsCompleted);
        await WriteAsync(cluster, successor, "c");
        var restarted = await cluster.RestartAsync(successor);
        Assert.NotNull(await restarted.Session.Keys.GetAsync("c"));
        Assert.NotNull(await cluster.Session.Keys.GetAsync("c"));

        // Disposing the cluster must not wait for the paused node.
        await cluster.PauseAsync(restarted);
    }

    private static async Task<WetwareNode> WriteAsync(TestCluster cluster, WetwareNode absent, string key)
    {
        var leader = await cluster.GetLeaderAsync();
        Assert.NotSame(absent, leader);
        await leader.Session.Keys.PutAsync(key, "1"u8.ToArray());
        return leader;
    }
}
