using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>A node whose data is not that of its cluster serves no client, and keeps the data.</summary>
[Long]
[Simulated]
public sealed class ForkTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_with_writes_that_an_older_copy_has_voted_away_stays_apart(bool isCompacted)
    {
        await using var cluster = new TestCluster(WetwareOptions.Default with { SnapshotEntries = isCompacted ? 16UL : 1000 });
        await cluster.FoundAsync();
        await cluster.StopAsync(0, 1);
        var copy = Directory.CreateDirectory(cluster.Log(1) + ".copy").FullName;
        Array.ForEach(Directory.GetFiles(cluster.Log(1)), file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
        await cluster.StartNodesAsync(1);
        await cluster.PutAsync(2, "precious");
        await cluster.PutAsync(2, "more");
        (await cluster[2].Session.OpenBackupAsync()).Dispose();
        await cluster.StopAsync(1, 2);
        Directory.Delete(cluster.Log(1), recursive: true);
        Directory.Move(copy, cluster.Log(1));
        await cluster.StartNodesAsync(0, 1);
        for (var i = 0; i < (isCompacted ? 100 : 1); i++)
        {
            await cluster.PutAsync(0, "other");
        }

        await cluster.StartNodesAsync(2);
        await cluster.UntilAsync(2, static status => status.Note.Contains("this node has diverged", StringComparison.Ordinal));
        await RefusesAsync(cluster, 2, "diverged");
        await cluster.UntilAsync(0, status => (status.Note + cluster[1].Note).Contains("this node lacks", StringComparison.Ordinal));
        await cluster.PutAsync(0, "later");
        Assert.DoesNotContain("this node lacks", cluster[2].Note, StringComparison.Ordinal);
        await using (
            var client = await WetwareClient.ConnectAsync(
                [.. cluster.Options(2).Listen, .. cluster.Options(0).Listen],
                WetwareClientOptions.Default
            )
        )
        {
            Assert.NotNull(await client.Session.Keys.GetAsync("later"));
        }

        await cluster.StopAsync(0, 1, 2);
        if (!isCompacted)
        {
            await RepairsFromItsOwnSideAsync(cluster);
        }

        await RecoverAsync(cluster, 2);
        Assert.True(await cluster.HasAsync(2, "precious"));
    }

    [Fact]
    public async Task Nodes_that_know_of_a_recovery_refuse_clients_also_after_a_restart()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        await cluster.StopAsync(0, 1, 2);
        await RecoverAsync(cluster, 0);
        await cluster.StartNodesAsync(1, 2);
        await cluster.UntilAsync(1, static status => status.Note.Contains("it refuses", StringComparison.Ordinal));
        await RefusesAsync(cluster, 1, "ww recover");
        await cluster.PutAsync(0, "new");
        await cluster.StopAsync(0, 1);
        await cluster.StartNodesAsync(1);
        await RefusesAsync(cluster, 1, "ww recover");
    }

    /// <summary>After its restart, node 2 does not know that it has diverged. It is the only one that can answer at first.</summary>
    private static async Task RepairsFromItsOwnSideAsync(TestCluster cluster)
    {
        var snapshot = Directory.GetFiles(cluster.Log(0), "*.snapshot").Max(StringComparer.Ordinal)!;
        var bytes = await File.ReadAllBytesAsync(snapshot);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(snapshot, bytes);
        await cluster.StartNodesAsync(2);
        var repair = cluster.StartNodesAsync(0);
        await cluster.UntilRefusedAsync(0, "which this node has committed", repair);
        await cluster.StopAsync(2);
        await cluster.StartNodesAsync(1);
        await repair;
        await cluster.UntilAsync(0, static status => status.IsReady);
        Assert.True(await cluster.HasAsync(0, "later"));
        await cluster.StopAsync(0, 1);
    }

    private static async Task RecoverAsync(TestCluster cluster, int node)
    {
        using (var recovery = ClusterRecovery.Open(cluster.Data(node), null, WetwareOptions.Default.Namespace))
        {
            recovery.Run();
        }

        await cluster.StartNodesAsync(node);
        await cluster.UntilAsync(node, static status => status.IsReady);
    }

    private static async Task RefusesAsync(TestCluster cluster, int node, string why)
    {
        var write = await Assert.ThrowsAnyAsync<WetwareException>(() => cluster.PutAsync(node, "refused"));
        var read = await Assert.ThrowsAnyAsync<WetwareException>(() => cluster.HasAsync(node, "whole"));
        Assert.All([write.Message, read.Message], message => Assert.Contains(why, message, StringComparison.Ordinal));
        Assert.True(read.NeedsOperator, "the read must not wait for a quorum");
        await cluster.UntilAsync(node, static status => !status.IsReady);
    }
}
