using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Members;

/// <summary>Hosts lose their disks and return with empty folders, as the documentation recommends.</summary>
[Long]
public class LostMachineTests
{
    [Fact]
    public async Task A_cluster_of_three_survives_the_loss_of_each_disk_in_turn()
    {
        using var trio = await Trio.StartAsync();
        foreach (var lost in trio.Nodes.Reverse())
        {
            var others = trio.Nodes.Where(node => node != lost).ToArray();
            var before = (await others[0].StatusAsync())!.Voters;
            lost.Kill();
            Directory.Delete(lost.Data, recursive: true);
            // Its identity was in the folder too, so it is a new peer at the same address.
            await lost.StartAsync(others[0].Address);
            foreach (var node in trio.Nodes)
            {
                var status = await Patience.Until(
                    node.StatusAsync,
                    status => status is { Voters.Length: 3 } && status.Voters.Except(before).Count() == 1,
                    $"three voters, of which {lost.Name} is one again"
                );
                Assert.Equal(2, status!.Voters.Intersect(before).Count());
            }
        }

        var json = (await Ww.RunAsync(["status", "--json", .. trio.Join])).Succeeded();
        Assert.Contains("\"voters\":[\"", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_commands_say_who_can_stop_and_why_a_node_is_not_ready()
    {
        using var trio = await Trio.StartAsync();
        string[] join = ["--join", trio.Nodes[0].Address];
        await Patience.Until(() => Ww.RunAsync(["member", "can-stop", .. join]), static ran => ran.Code == 0, "three ready voters");
        trio.Nodes[2].Kill();
        var refused = await Ww.RunAsync(["member", "can-stop", trio.Nodes[1].Peer, .. join]);
        Assert.Equal(1, refused.Code);
        Assert.Contains("group 1 needs 2 of its 3 voters", refused.Output, StringComparison.Ordinal);

        await Patience.Until(
            () => Ww.RunAsync(["health", "--cluster", .. join]),
            static ran => ran.Output.Contains("the next stop loses the majority. Remedy: start it", StringComparison.Ordinal),
            "the missing voter"
        );
        trio.Nodes[1].Kill();
        await Patience.Until(() => Ww.RunAsync(["health", .. join]), static ran => ran.Code == 5, "the loss of the leader");
        var shown = await Patience.Until(
            () => Ww.RunAsync(["health", "--cluster", .. join]),
            static ran => ran.Output.Contains("is stopped (nothing listens", StringComparison.Ordinal),
            "the reason"
        );
        Assert.Equal(5, shown.Code);
        Assert.DoesNotContain("member remove", shown.Output, StringComparison.Ordinal);
        Assert.Matches(@"voter +no leader +ok, [0-9.]+ \w+ free +none\n", shown.Output);
        Assert.Matches(@"\n\w+ -> \w+: stopped: nothing listens at ", shown.Output);
        Assert.Contains("\"state\":\"stopped\"", (await Ww.RunAsync(["health", "--json", .. join])).Output, StringComparison.Ordinal);
        Assert.Single((await Ww.RunAsync(["health", .. join])).OutputLines);
        var status = await Ww.RunAsync(["status", "--json", .. join]);
        Assert.Equal(5, status.Code);
        Assert.Contains("\"kind\":\"noLeader\",\"severity\":\"critical\"", status.Output, StringComparison.Ordinal);
        Assert.Contains(
            "\"canStop\":false",
            (await Ww.RunAsync(["member", "can-stop", "--json", .. join])).Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_members_are_listed_and_changed_from_the_command_line()
    {
        using var trio = await Trio.StartAsync();
        var lines = (await Ww.RunAsync(["member", "ls", .. trio.Join])).Succeeded().OutputLines;
        Assert.Equal(3, lines.Count);
        Assert.Single(lines, line => line.Contains("  leader", StringComparison.Ordinal));
        Assert.All(trio.Nodes, node => Assert.Single(lines, line => line.Contains(node.Peer, StringComparison.Ordinal)));

        var leader = await trio.LeaderAsync();
        var follower = trio.Nodes.First(node => node != leader);
        (await Ww.RunAsync(["member", "transfer", follower.Peer, .. trio.Join])).Succeeded();
        Assert.Equal(follower, await trio.LeaderAsync());
        (await Ww.RunAsync(["member", "remove", leader.Peer, .. trio.Join])).Succeeded();
        Assert.Equal(2, await CountVotersAsync(follower));
        await Patience.Until(
            leader.StatusAsync,
            static status => status?.Note.Contains("an operator removed this node; 'ww member add", StringComparison.Ordinal) == true,
            "the removed node to say why it is not a member"
        );
        (await Ww.RunAsync(["member", "remove", leader.Peer, .. trio.Join])).Refused(4, $"there is no member '{leader.Peer}'");
        (await Ww.RunAsync(["member", "add", Core.NodeName.Of(Core.PeerId.Parse(leader.Peer)), .. trio.Join])).Succeeded();
        (await Ww.RunAsync(["member", "add", leader.Peer, .. trio.Join])).Succeeded();
        (await Ww.RunAsync(["member", "promote", leader.Peer, .. trio.Join])).Succeeded();
        Assert.Equal(3, await CountVotersAsync(follower));
        (await Ww.RunAsync(["member", "replace", follower.Peer, .. trio.Join])).Refused(1, "no running node can replace member");
        (await Ww.RunAsync(["member", "replace", .. trio.Join])).Refused(2, "specify a member");
        Assert.Equal(
            "no voter is down",
            Assert.Single((await Ww.RunAsync(["member", "replace", "--dead", .. trio.Join])).Succeeded().OutputLines)
        );
    }

    private static async Task<int> CountVotersAsync(WwNode node) => (await node.StatusAsync())!.Voters.Length;
}
