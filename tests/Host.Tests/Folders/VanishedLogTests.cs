using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Backup;
using Wetware.Host.Tests.Admission;
using Wetware.Testing;

namespace Wetware.Host.Tests.Folders;

/// <summary>Folders that lose their log, while the node runs or while it is stopped.</summary>
[Long]
[Simulated]
public sealed class VanishedLogTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareOptions Options => WetwareOptions.Default with { DataFolder = Path.Combine(_cluster.Folder, "one") };

    private string Log => Path.Combine(Options.DataFolder, "log");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData("*")]
    [InlineData("sequence")]
    [InlineData("security")]
    public async Task A_folder_that_held_a_log_founds_no_cluster(string left)
    {
        await RunAsync(Options);
        Directory.Delete(Log, recursive: true);
        var kept = Directory.GetFiles(Options.DataFolder, left).Append(Path.Combine(Options.DataFolder, "identity.pem"));
        Directory.GetFiles(Options.DataFolder).Except(kept).ToList().ForEach(File.Delete);

        // The second start finds the empty log that the first one has left in this folder.
        Directory.CreateDirectory(Log);
        for (var i = 0; i < 2; i++)
        {
            var refusal = await Assert.ThrowsAsync<StorageException>(() => RunAsync(Options));
            Assert.Contains("has lost its log", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_folder_with_a_key_and_a_certificate_is_new_until_a_start_has_made_it_a_member()
    {
        _cluster.Identity("one", MembershipCertificate.NodeRole);
        Directory.CreateDirectory(Log);
        await Assert.ThrowsAnyAsync<WetwareException>(() => RunAsync(Options with { Join = ["/ip4/127.0.0.1/tcp/1"] }));
        var waiting = Options with { Advertise = ["/ip4/127.0.0.1/tcp/1"], FoundAfter = TimeSpan.FromHours(1) };
        await (await WetwareNode.StartAsync(waiting, cancellationToken: Limit)).DisposeAsync();
        await RunAsync(Options);
    }

    [Theory]
    [InlineData("*", true)]
    [InlineData("*.log", true)]
    [InlineData("state", false)]
    [InlineData("identity", false)]
    public async Task A_node_whose_files_are_deleted_stops_acknowledging(string pattern, bool writes)
    {
        await using var node = await WetwareNode.StartAsync(Options with { RaftTick = TimeSpan.FromMilliseconds(10) }, null, Limit);
        await node.Session.Keys.PutAsync("before", default, default, Limit);
        Array.ForEach(Directory.GetFiles(Log, pattern), File.Delete);
        var write = writes ? node.Session.Keys.PutAsync("after", default, default, Limit) : null;
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => node.Consensus.Loop.Ended.WaitAsync(TimeSpan.FromMinutes(1), Limit));
        Assert.Contains("was deleted, moved or replaced", failure.Message, StringComparison.Ordinal);
        await node.StopAsync(new CancellationToken(canceled: true));
        Assert.False(node.Groups[0].IsReady);
        Assert.False(write?.IsCompletedSuccessfully ?? false);
    }

    [Fact]
    public async Task A_single_node_without_its_newest_segment_starts_only_after_a_recovery()
    {
        await RunAsync(Options);
        var older = Directory.GetFiles(Log, "*.log").Min(StringComparer.Ordinal)!;
        // Open only the store. Unlike a full node, it does not move the entries out of the older segment.
        using (var key = Wetware.Client.Identity.IdentityFile.Load(Path.Combine(Options.DataFolder, "identity.pem")))
        {
            Host.Consensus.ConsensusStore.Open(Log, key.Peer, Options.Namespace, NullLogger.Instance).Dispose();
        }

        Directory.GetFiles(Log, "*.log").Where(file => file != older).ToList().ForEach(File.Delete);

        Assert.Contains("lacks the segment after", Assert.Single(Verifier.Verify(Options.DataFolder).Problems), StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<StorageException>(() => RunAsync(Options));
        Assert.Matches("lacks the segment after.*ww recover", refusal.Message);
        using (var recovery = ClusterRecovery.Open(Options.DataFolder, identityFile: null, Options.Namespace))
        {
            recovery.Run();
        }

        await RunAsync(Options);
    }

    private static async Task RunAsync(WetwareOptions options)
    {
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await node.Session.Keys.PutAsync("key", default, default, Limit);
    }
}
