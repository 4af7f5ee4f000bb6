using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Cli.Tests.Members;

/// <summary>Hosts lose their disks and start again. There must be one cluster, and no data may be lost.</summary>
[Long]
public class OneClusterTests
{
    private static readonly string[] s_patient = ["--found-after", "1m"];

    /// <param name="isHasty">Whether the founder founds another cluster at once, and has to give that cluster up.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_founder_that_lost_its_disk_returns_to_its_cluster(bool isHasty)
    {
        using var trio = await Trio.StartAsync();
        var (founder, other) = (trio.Nodes[0], trio.Nodes[1]);
        await CreateAsync(other, "kept");
        var before = (await other.StatusAsync())!.Voters;
        founder.Kill();
        Directory.Delete(founder.Data, recursive: true);

        await founder.StartAsync(null, isHasty ? [] : s_patient);
        await Patience.Until(
            founder.StatusAsync,
            static status => status?.Note.Contains("To join it, start the node with --join", StringComparison.Ordinal) == true,
            "the founder to ask for its cluster's name",
            founder.Log.ToString
        );
        Assert.Equal(isHasty, founder.Log.ToString().Contains("the one of this node has no data", StringComparison.Ordinal));
        founder.Kill();
        await founder.StartAsync(other.Address);
        await Patience.Until(
            founder.StatusAsync,
            status => status is { Voters.Length: 3 } && status.Voters.Intersect(before).Count() == 2,
            "the founder to take its old place",
            founder.Log.ToString
        );
        Assert.Contains("kept", await QueuesOf(founder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_the_loss_of_two_disks_the_printed_advice_brings_everything_back()
    {
        using var trio = await Trio.StartAsync();
        var (survivor, lost) = (trio.Nodes[2], trio.Nodes.Take(2).ToArray());
        await CreateAsync(survivor, "kept");
        await trio.ConvergedAsync();
        foreach (var node in lost)
        {
            node.Kill();
            Directory.Delete(node.Data, recursive: true);
        }

        await lost[0].StartAsync(survivor.Address);
        await lost[1].StartAsync(survivor.Address);
        var recover = $"'ww recover --data {survivor.Data}'";
        foreach (var node in trio.Nodes)
        {
            await Patience.Until(
                node.StatusAsync,
                status => status?.Note.Contains(recover, StringComparison.Ordinal) == true,
                $"{node.Name} to say how to continue",
                node.Log.ToString
            );
        }

        survivor.Kill();
        (await Ww.RunAsync("recover", "--data", survivor.Data, "--yes")).Succeeded();
        await survivor.StartAsync(survivor.Address);
        await Patience.Until(survivor.StatusAsync, static status => status is { Voters.Length: 3, Note: "" }, "three voters again");
        await trio.ConvergedAsync();
        Assert.Contains("kept", await QueuesOf(lost[0]), StringComparison.Ordinal);
    }

    /// <summary>Members of the old cluster continue beside the recovered one. Neither changes the other.</summary>
    [Fact]
    public async Task A_recovered_cluster_is_safe_from_its_former_members()
    {
        using var trio = await Trio.StartAsync();
        var (survivor, old) = (trio.Nodes[0], trio.Nodes.Skip(1).ToArray());
        await CreateAsync(survivor, "kept");
        await trio.ConvergedAsync();
        survivor.Kill();
        (await Ww.RunAsync("recover", "--data", survivor.Data, "--yes")).Succeeded();
        await survivor.StartAsync();
        await NotedAsync(survivor, "not part of this cluster");
        await CreateAsync(survivor, "new");
        foreach (var node in old)
        {
            await NotedAsync(node, "The cluster continues without it");
        }

        // The only voter of the new cluster asks the others before it leads again.
        survivor.Kill();
        await survivor.StartAsync(old[0].Address);
        var status = await NotedAsync(survivor, "not part of this cluster");
        Assert.Equal(status.Node, Assert.Single(status.Voters));
        Assert.Contains("new", await QueuesOf(survivor), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_clusters_with_data_notice_each_other()
    {
        using var folder = new Folder();
        using var one = new WwNode("one", folder.FullPath);
        using var two = new WwNode("two", folder.FullPath);
        await Task.WhenAll(one.StartAsync(), two.StartAsync());
        await CreateAsync(one, "first");
        await CreateAsync(two, "second");
        two.Kill();
        await two.StartAsync(one.Address);
        foreach (var node in new[] { one, two })
        {
            var status = await NotedAsync(node, "two clusters have the same name");
            Assert.Single(status.Voters);
        }

        Assert.Contains("first", await QueuesOf(one), StringComparison.Ordinal);
        Assert.Contains("second", await QueuesOf(two), StringComparison.Ordinal);
    }

    private static async Task<GroupStatus> NotedAsync(WwNode node, string note) =>
        (
            await Patience.Until(
                node.StatusAsync,
                status => status is { } known && known.Leader != NodeId.None && known.Note.Contains(note, StringComparison.Ordinal),
                $"{node.Name} to note: {note}",
                node.Log.ToString
            )
        )!;

    private static async Task CreateAsync(WwNode node, string queue) =>
        (await Ww.RunAsync("queue", "create", queue, "--join", node.Address)).Succeeded();

    private static async Task<string> QueuesOf(WwNode node) =>
        (await Ww.RunAsync("queue", "ls", "--join", node.Address)).Succeeded().Output;
}
