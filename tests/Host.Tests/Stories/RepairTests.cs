using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>A damaged snapshot is replaced although no member can help at first.</summary>
[Long]
[Simulated]
public sealed class RepairTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(90);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_member_that_starts_later_helps_without_a_leader()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        // Node 1 must have the entry, but need not store that it is committed.
        await cluster.StopAsync(2);
        await cluster.PutAsync(0, "later");
        (await cluster[0].Session.OpenBackupAsync(0, Limit)).Dispose();
        await cluster.StopAsync(0, 1);
        Damage(cluster.Log(0), group: 1);
        var repair = cluster.StartNodesAsync(0);
        await cluster.UntilRefusedAsync(0, "looking for a sound state", repair);
        await cluster.StartNodesAsync(1);
        await repair;
        await cluster.UntilAsync(0, static status => status.IsReady);
        Assert.True(await cluster.HasAsync(0, "later"));
    }

    [Fact]
    public async Task Members_with_damage_in_different_groups_repair_each_other()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        await cluster[0].Session.Groups.GrowAsync(3, 3, s_patience, Limit);
        for (var node = 0; node < 3; node++)
        {
            await cluster[node].Session.Keys.In(new((ulong)node + 1)).PutAsync("key", new byte[1], default, Limit);
            (await cluster[node].Session.OpenBackupAsync(0, Limit)).Dispose();
        }

        await cluster.StopAsync(0, 1, 2);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => Task.Run(() => RunAsync(node)))).WaitAsync(TimeSpan.FromMinutes(4), Limit);
        for (var node = 0; node < 3; node++)
        {
            Assert.Empty(Directory.GetDirectories(cluster.Data(node), "log.damaged-*"));
            await cluster[node].WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
            Assert.NotNull(await cluster[node].Session.Keys.In(new((ulong)node + 1)).GetAsync("key", Limit));
        }

        async Task RunAsync(int node)
        {
            Damage(cluster.Log(node), group: node + 1);
            Array.ForEach(node == 2 ? Directory.GetFiles(cluster.Log(node), $"{3:x16}-*.snapshot") : [], File.Delete);
            await cluster.StartNodesAsync(node);
            while (cluster[node].Conditions.Any(static one => one.Kind == ConditionKind.StateDamaged))
            {
                await Assert.ThrowsAsync<RestartException>(() => cluster[node].Completion);
                await cluster.StartNodesAsync(node);
            }
        }
    }

    [Fact]
    public async Task A_node_keeps_an_unusable_log_while_a_group_has_no_majority_without_it()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        var fourth = cluster.Options(1) with { DataFolder = cluster.Data(3), Listen = WetwareOptions.Default.Listen };
        await using (var node = await WetwareNode.StartAsync(fourth, null, Limit))
        {
            await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
            await cluster[0].Session.Groups.GrowAsync(2, 3, s_patience, Limit);
            await cluster[0]
                .Session.Groups.MoveAsync(
                    new(2),
                    [.. new[] { cluster[1], cluster[2], node }.Select(static one => one.Groups[0].Node)],
                    s_patience,
                    Limit
                );
        }

        await cluster.StopAsync(2);
        await cluster.PutAsync(0, "led");
        Array.ForEach(Directory.GetFiles(Path.Combine(fourth.DataFolder, "log"), $"{1:x16}-*.snapshot"), File.Delete);
        var refused = await Assert.ThrowsAsync<StorageException>(() =>
            WetwareNode.StartAsync(fourth with { JoinTimeout = TimeSpan.FromSeconds(8) }, null, Limit)
        );
        Assert.Contains("keep the folder", refused.Message, StringComparison.Ordinal);
    }

    private static void Damage(string log, int group)
    {
        var snapshot = Directory.GetFiles(log, $"{group:x16}-*.snapshot").Max(StringComparer.Ordinal)!;
        var bytes = File.ReadAllBytes(snapshot);
        bytes[^1] ^= 1;
        File.WriteAllBytes(snapshot, bytes);
    }
}
