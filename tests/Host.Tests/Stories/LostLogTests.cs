using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>Files of a log are missing or damaged, so that its node cannot start with it.</summary>
[Long]
[Simulated]
public sealed class LostLogTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_loss_is_found_and_the_only_copy_stays()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.StartNodesAsync(0);
        await cluster.PutAsync(0, "kept");
        await cluster.StopAsync(0);
        string[] patterns = ["*.log", "identity", "state", "*.snapshot"];
        foreach (var (pattern, isDeleted) in patterns.SelectMany(static pattern => new[] { (pattern, true), (pattern, false) }))
        {
            var files = Directory.GetFiles(cluster.Log(0), pattern);
            var junk = isDeleted ? [] : files;
            Array.ForEach(files, file => File.Move(file, Aside(file)));
            Array.ForEach(junk, static file => File.WriteAllText(file, new string('x', 8192)));

            Assert.Contains("keep the folder", Assert.Single(Verifier.Verify(cluster.Data(0)).Problems), StringComparison.Ordinal);
            var refusal = await Assert.ThrowsAsync<StorageException>(() => cluster.StartNodesAsync(0));
            Assert.Contains("keep the folder", refusal.Message, StringComparison.Ordinal);
            Assert.Equal(junk.Order(StringComparer.Ordinal), Directory.GetFiles(cluster.Log(0), pattern).Order(StringComparer.Ordinal));
            Array.ForEach(files, file => File.Move(Aside(file), file, overwrite: true));
        }

        Assert.Empty(Verifier.Verify(cluster.Data(0)).Problems);
        File.Delete(Aside("identity.pem"));
        Assert.Contains("identity.pem is missing", Assert.Single(Verifier.Verify(cluster.Data(0)).Problems), StringComparison.Ordinal);

        string Aside(string file) => Path.Combine(cluster.Data(0), Path.GetFileName(file));
    }

    [Fact]
    public async Task A_node_replaces_itself_only_while_the_others_have_a_majority()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        await cluster.PutAsync(0, "kept");
        await cluster.StopAsync(1, 2);
        await cluster.UntilAsync(0, static status => !status.IsReady);
        Array.ForEach(Directory.GetFiles(cluster.Log(2), "*.snapshot"), File.Delete);
        var hasty = cluster.Options(2) with { JoinTimeout = TimeSpan.FromSeconds(5) };
        await Assert.ThrowsAsync<StorageException>(() => WetwareNode.StartAsync(hasty, cancellationToken: Limit));
        Assert.Empty(Directory.GetDirectories(cluster.Data(2), "log.damaged-*"));

        await cluster.StartNodesAsync(1, 2);
        await cluster.WholeAsync();
        Assert.True(await cluster.HasAsync(2, "kept"));
        Assert.NotEmpty(Directory.GetFiles(Assert.Single(Directory.GetDirectories(cluster.Data(2), "log.damaged-*")), "*.log"));
    }
}
