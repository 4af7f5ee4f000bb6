using Wetware.Cli.Tests.Programs;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Members;

/// <summary>The data folder of a member is replaced by an older copy.</summary>
[Long]
public class OldFolderTests
{
    /// <summary>According to the copy, the node is the only voter, and could commit alone. It must not do so.</summary>
    [Fact]
    public async Task A_copy_from_when_the_node_was_alone_does_not_start_a_second_cluster()
    {
        using var folder = new Folder();
        using var founder = new WwNode("one", folder.FullPath);
        await founder.StartAsync();
        await PublishAsync(founder, "first");
        Assert.Equal(0, await founder.StopAsync());
        await CopyAsync(founder.Data, folder.File("copy"));
        await founder.StartAsync();
        using var two = new WwNode("two", folder.FullPath, founder.Address);
        using var three = new WwNode("three", folder.FullPath, founder.Address);
        await Task.WhenAll(two.StartAsync(), three.StartAsync());
        await Patience.Until(two.StatusAsync, static status => status?.Voters.Length == 3, "three voters");
        await PublishAsync(two, "second");

        founder.Kill();
        Directory.Delete(founder.Data, recursive: true);
        await CopyAsync(folder.File("copy"), founder.Data);
        await founder.StartAsync(two.Address);
        await Patience.Until(founder.StatusAsync, static status => status is { IsReady: true, Voters.Length: 3 }, "the other voters");
        await PublishAsync(founder, "third");
        Assert.Contains("from when this node was the only voter", founder.Log.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Without --join, the copy knows no other node. It gives the leader time to reach it before it decides alone.</summary>
    [Fact]
    public async Task A_copy_from_when_the_node_was_alone_listens_before_it_leads()
    {
        using var folder = new Folder();
        using var founder = new WwNode("one", folder.FullPath);
        await founder.StartAsync();
        Assert.Equal(0, await founder.StopAsync());
        await CopyAsync(founder.Data, folder.File("copy"));
        await founder.StartAsync();
        using var two = new WwNode("two", folder.FullPath, founder.Address);
        using var three = new WwNode("three", folder.FullPath, founder.Address);
        await Task.WhenAll(two.StartAsync(), three.StartAsync());
        await Patience.Until(two.StatusAsync, static status => status?.Voters.Length == 3, "three voters");

        founder.Kill();
        Directory.Delete(founder.Data, recursive: true);
        await CopyAsync(folder.File("copy"), founder.Data);
        // The file "alone" says when the node last ran as the only voter. Without it, the copy looks as if it was last used long ago.
        File.Delete(Path.Combine(founder.Data, "alone"));
        await founder.StartAsync();
        await Patience.Until(founder.StatusAsync, static status => status is { IsReady: true, Voters.Length: 3 }, "the other voters");
        // The log line is missing if the leader reaches the node before the node begins to listen for a leader.
        var log = founder.Log.ToString();
        if (log.Contains("the node listens for a leader before it leads", StringComparison.Ordinal))
        {
            Assert.Contains("from when this node was the only voter", log, StringComparison.Ordinal);
        }
    }

    /// <summary>A removed node still knows the others as voters. That does not prove that the folder of the remaining one is old.</summary>
    [Fact]
    public async Task A_node_that_remained_alone_leads_again_although_a_removed_one_answers()
    {
        using var folder = new Folder();
        using var one = new WwNode("one", folder.FullPath);
        await one.StartAsync();
        using var two = new WwNode("two", folder.FullPath, one.Address);
        await two.StartAsync();
        await Patience.Until(one.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        (await Ww.RunAsync("member", "remove", two.Peer, "--join", one.Address)).Succeeded();
        one.Kill();
        await one.StartAsync(two.Address);
        await PublishAsync(one, "alone");
    }

    private static async Task PublishAsync(WwNode node, string message) =>
        (await Ww.RunAsync("publish", "--join", node.Address, "news", message)).Succeeded();

    private static async Task CopyAsync(string from, string to)
    {
        using var copying = ChildProcess.Start("cp", ["-r", from, to], Pipes.None);
        await copying.WaitForExitAsync(TestContext.Current.CancellationToken);
    }
}
