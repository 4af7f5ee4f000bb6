namespace Wetware.Host.Tests.Stories;

/// <summary>A damaged snapshot is replaced although no member can help at first.</summary>
public sealed class RepairTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_that_starts_later_helps_without_a_leader()
    {
        await using var cluster = new RestartedCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        // Node 1 must have the entry, but need not store that it is committed.
        await cluster.StopAsync(2);
        await cluster.PutAsync(0, "later");
        (await cluster[0].Session.OpenBackupAsync(0, Limit)).Dispose();
        await cluster.StopAsync(0, 1);
        Damage(cluster.Log(0), group: 1);
        var repair = cluster.StartAsync(0);
        await cluster.UntilRefusedAsync(0, "looking for a sound state", repair);
        await cluster.StartAsync(1);
        await repair;
        await cluster.UntilAsync(0, static status => status.IsReady);
        Assert.True(await cluster.HasAsync(0, "later"));
    }

    [Fact]
    public async Task Members_with_damage_in_different_groups_repair_each_other()
    {
        await using var cluster = new RestartedCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        await cluster[0].Session.Groups.SplitAsync(3, 3, TimeSpan.FromSeconds(90), Limit);
        for (var node = 0; node < 3; node++)
        {
            await cluster[node].Session.Keys.In(new((ulong)node + 1)).PutAsync("key", new byte[1], default, Limit);
            (await cluster[node].Session.OpenBackupAsync(0, Limit)).Dispose();
        }

        await cluster.StopAsync(0, 1, 2);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => Task.Run(() => RunAsync(node)))).WaitAsync(TimeSpan.FromMinutes(4), Limit);
        for (var node = 0; node < 3; node++)
        {
            await cluster[node].WhenReadyAsync(Limit).WaitAsync(TimeSpan.FromSeconds(90), Limit);
            Assert.NotNull(await cluster[node].Session.Keys.In(new((ulong)node + 1)).GetAsync("key", Limit));
        }

        async Task RunAsync(int node)
        {
            Damage(cluster.Log(node), group: node + 1);
            await cluster.StartAsync(node);
            while (cluster[node].Consensus.Damage().Length > 0)
            {
                await Assert.ThrowsAsync<RestartException>(() => cluster[node].Completion);
                await cluster.StartAsync(node);
            }
        }
    }

    private static void Damage(string log, int group)
    {
        var snapshot = Directory.GetFiles(log, $"{group:x16}-*.snapshot").Max(StringComparer.Ordinal)!;
        var bytes = File.ReadAllBytes(snapshot);
        bytes[^1] ^= 1;
        File.WriteAllBytes(snapshot, bytes);
    }
}
