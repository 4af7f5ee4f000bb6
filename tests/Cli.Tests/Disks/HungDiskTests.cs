using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Disks;

/// <summary>A disk that takes a write and never finishes it, as broken controllers and network disks do.</summary>
[Long]
public sealed class HungDiskTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_other_members_go_on_and_the_node_says_why_it_does_not()
    {
        using var disk = new LoopDisk(_folder.File("disk"));
        using var first = new WwNode("a", disk.Path);
        await first.StartAsync();
        using var second = new WwNode("b", _folder.FullPath, first.Address);
        using var third = new WwNode("c", _folder.FullPath, first.Address);
        await second.StartAsync();
        await third.StartAsync();
        await Patience.Until(first.StatusAsync, static status => status is { IsLeader: true, Voters.Length: 3 }, "three voters");
        using var frozen = disk.Freeze();
        (await PutAsync(first, "1")).Succeeded();
        (await PutAsync(second, "2")).Succeeded();
        await Patience.Until(
            first.StatusAsync,
            static status => status is { IsLeader: false, Note: "this node stores no commands: its disk does not finish a write" },
            "a note about the disk"
        );
        await first.Log.FirstAsync(static line => line.Contains("the disk does not finish a write", StringComparison.Ordinal), "the disk");
        disk.Thaw();
        await Patience.Until(first.StatusAsync, static status => status is { IsReady: true, Note: "" }, "the end of the note");
    }

    [Fact]
    public async Task A_single_node_refuses_commands_in_time()
    {
        using var disk = new LoopDisk(_folder.File("disk"));
        using var node = new WwNode("a", disk.Path);
        await node.StartAsync();
        using var frozen = disk.Freeze();
        // The outcome of this put is unknown: it may have been written, or may be written later.
        (await PutAsync(node, "1")).Refused(1, "its disk does not finish a write");
        disk.Thaw();
        (await PutAsync(node, "2")).Succeeded();
    }

    private static Task<Ended> PutAsync(WwNode node, string value) => Ww.RunAsync("kv", "put", "key", value, "--join", node.Address);
}
