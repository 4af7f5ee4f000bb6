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
        var snapshot = Directory.GetFiles(cluster.Log(0), "*.snapshot").Max(StringComparer.Ordinal)!;
        var bytes = await File.ReadAllBytesAsync(snapshot, Limit);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(snapshot, bytes, Limit);

        var repair = cluster.StartAsync(0);
        await cluster.UntilRefusedAsync(0, "looking for a sound state", repair);
        await cluster.StartAsync(1);
        await repair;
        await cluster.UntilAsync(0, static status => status.IsReady);
        Assert.True(await cluster.HasAsync(0, "later"));
    }
}
