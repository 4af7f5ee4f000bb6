using System.Globalization;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Disks;

/// <summary>
/// A node whose files can temporarily not be written, as after the system has made a failing disk read-only. The tests get the same effect
/// from a limit on the file size of the node's process.
/// </summary>
[Long]
public sealed class FailedDiskTests : IDisposable
{
    /// <summary>Without the trap, the system would end the process at the limit.</summary>
    private static readonly string[] s_withoutSignal = ["sh", "-c", "trap '' XFSZ; exec \"$@\"", "sh"];

    private readonly Folder _folder = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_without_a_disk_refuses_commands_and_restarts_when_it_is_back()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs prlimit");

        using var node = new WwNode("node", _folder.FullPath) { Launcher = s_withoutSignal };
        await node.StartAsync();
        await using (var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit))
        {
            var queue = await client.Session.Queues.OpenAsync("t", cancellationToken: Limit);
            await queue.PublishAsync(new byte[100], cancellationToken: Limit);
            LimitFiles(node, "0");
            var refused = await Assert.ThrowsAsync<WetwareException>(async () =>
                await queue.PublishAsync(new byte[100], cancellationToken: Limit)
            );
            Assert.Contains("consensus has stopped on this node: ", refused.Message, StringComparison.Ordinal);
            await SaidAsync(node, "consensus has stopped on this node, the rest of it continues");
            Assert.StartsWith("consensus has stopped on this node: ", (await node.StatusAsync())?.Note, StringComparison.Ordinal);
            Assert.True(await client.Session.Anchors.StoreAsync($"/{node.Peer}/still", new byte[1], cancellationToken: Limit));
        }

        LimitFiles(node, "unlimited");
        await SaidAsync(node, "the node restarts: the disk of");
        await Patience.Until(() => node.StatusAsync(), static status => status is { IsReady: true }, "the node to be ready");

        await using var again = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var same = await again.Session.Queues.OpenAsync("t", cancellationToken: Limit);
        await same.PublishAsync(new byte[100], cancellationToken: Limit);
        Assert.InRange((await same.StatsAsync(Limit)).Ready, 2UL, 3UL);
    }

    [Fact]
    public async Task The_other_members_say_whose_disk_has_failed()
    {
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        using var second = new WwNode("b", _folder.FullPath, first.Address) { Launcher = s_withoutSignal };
        using var third = new WwNode("c", _folder.FullPath, first.Address);
        await second.StartAsync();
        await third.StartAsync();
        await Patience.Until(first.StatusAsync, static status => status is { IsLeader: true, Voters.Length: 3 }, "three voters");
        LimitFiles(second, "0");
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", first.Address)).Succeeded();
        var member = $"member {(await second.StatusAsync())!.Node}: its consensus has stopped: ";
        await Patience.Until(
            first.StatusAsync,
            status => status?.Note.StartsWith(member, StringComparison.Ordinal) == true,
            "a note about b"
        );
        LimitFiles(second, "unlimited");
        await Patience.Until(first.StatusAsync, static status => status is { Note: "" }, "the end of the note");
    }

    [Fact]
    public async Task A_node_restarts_on_a_disk_with_little_room()
    {
        using var disk = new SmallDisk(_folder.File("disk"));
        using var node = new WwNode("node", disk.Path) { Launcher = s_withoutSignal };
        await node.StartAsync();
        await Patience.Until(node.StatusAsync, static status => status is { IsReady: true }, "a founded cluster");
        await disk.FillAsync(Limit);
        LimitFiles(node, "0");
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", node.Address)).Refused(1, "consensus has stopped on this node");
        LimitFiles(node, "unlimited");
        await SaidAsync(node, "the node restarts: the disk of");
        await Patience.Until(node.StatusAsync, static status => status is { IsReady: true, Note: "" }, "a node that is ready");
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", node.Address)).Succeeded();
    }

    private static Task<string> SaidAsync(WwNode node, string text) =>
        node.Log.FirstAsync(line => line.Contains(text, StringComparison.Ordinal), $"'{text}'");

    private static void LimitFiles(WwNode node, string bytes)
    {
        Assert.Equal(
            0,
            ChildProcess
                .Run("prlimit", ["--pid", node.ProcessId.ToString(CultureInfo.InvariantCulture), $"--fsize={bytes}:unlimited"], Pipes.None)
                .Code
        );
    }
}
