using Wetware.Cli.Tests.Programs;
using Wetware.Client;

namespace Wetware.Cli.Tests.Disks;

[Long]
public sealed class CachedDamageTests
{
    [Fact]
    public async Task The_scrubber_finds_damage_under_a_cached_file()
    {
        var limit = TestContext.Current.CancellationToken;
        using var folder = new Folder();
        using var disk = new LoopDisk(folder.File("disk"));
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync(null, "--scrub-interval", "1s");
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, limit);
        var content = "the only copy of this text"u8.ToArray();
        await client.Session.Blobs.CacheAsync(new MemoryStream(content), cancellationToken: limit);

        Assert.True(disk.Damage(content));

        await node.Log.FirstAsync(static line => line.Contains("damaged", StringComparison.Ordinal), "the finding");
    }
}
