using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Upgrades;

/// <summary>Nodes of two releases. This build also plays the older release, by claiming that release's range of cluster levels.</summary>
[Long]
[Simulated]
public sealed class UpgradeTests
{
    private static readonly Release s_old = new("0.9.0", "", ClusterLevel.First, ClusterLevel.Min);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_cluster_and_its_groups_have_the_highest_level_and_refuse_an_older_release()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        var node = cluster.Nodes[0];
        await node.WhenReadyAsync(Limit);
        Assert.Equal((ClusterLevel.Max, Release.Current), (node.Groups[0].Level, node.Session.Release));
        await node.Session.Groups.GrowAsync(2, 3, s_patience, Limit);
        await UntilAsync(node, static groups => groups is [_, { Level: var level }] && level == ClusterLevel.Max);

        var old = WetwareOptions.Default with
        {
            DataFolder = Path.Combine(cluster.Folder, "old"),
            Join = [$"{node.Addresses[0]}"],
            Open = true,
            Release = s_old,
            JoinTimeout = TimeSpan.FromSeconds(1),
        };
        // The gossip may find the cluster before the login is refused. Then the node waits outside, and says why.
        var starting = WetwareNode.StartAsync(old, cancellationToken: Limit);
        var refusal = await Record.ExceptionAsync(() => starting) is { } failure ? failure.Message : await NoteOfAsync(await starting);
        Assert.Contains($"level {ClusterLevel.Max}, and Wetware 0.9.0 supports levels up to 10", refusal, StringComparison.Ordinal);
        Assert.Contains($"{Release.Current}", refusal, StringComparison.Ordinal);
        Assert.Empty(node.Groups[0].Learners);
    }

    [Fact]
    public async Task The_old_release_can_return_until_the_upgrade_is_finalized()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        for (var node = 0; node < 3; node++)
        {
            await cluster.StartNodeAsync(node, cluster.Options(node) with { Release = s_old });
        }

        await cluster.WholeAsync();
        await RestartAsync(1, Release.Current);
        await RestartAsync(2, Release.Current);
        var (upgrade, last) = (cluster[1].Session.Upgrade, cluster[0].Groups[0].Node);
        var mixed = await Assert.ThrowsAnyAsync<WetwareException>(() => upgrade.FinalizeAsync(Limit));
        Assert.Contains($"member {last} runs Wetware 0.9.0, which supports levels up to 10", mixed.Message, StringComparison.Ordinal);

        // The refused finalization has raised the level of no data folder, so the old release still starts.
        await RestartAsync(2, s_old);
        await RestartAsync(2, Release.Current);
        await cluster.StopAsync(0);
        await cluster.PutAsync(1, "without one");
        var silent = await Assert.ThrowsAnyAsync<WetwareException>(() => upgrade.FinalizeAsync(Limit));
        Assert.Contains($"member {last} does not answer", silent.Message, StringComparison.Ordinal);

        await RestartAsync(0, Release.Current);
        await Processes.Dialogue.UntilAsync(async () => (await upgrade.StatusAsync(Limit)).Blocking.Count == 0);
        Assert.Equal(ClusterLevel.Min, (await upgrade.StatusAsync(Limit)).Level);
        Assert.Equal(ClusterLevel.Max, (await upgrade.FinalizeAsync(Limit)).Level);
        Assert.Equal(ClusterLevel.Max, (await upgrade.FinalizeAsync(Limit)).Level);
        await cluster.UntilAsync(2, static status => status.Level == ClusterLevel.Max);

        var late = await Assert.ThrowsAnyAsync<WetwareException>(() => RestartAsync(2, s_old));
        Assert.Contains("Wetware 0.9.0 supports levels up to 10", late.Message, StringComparison.Ordinal);
        await RestartAsync(2, Release.Current);
        Assert.True(await cluster.HasAsync(2, "without one"));

        async Task RestartAsync(int node, Release release)
        {
            await cluster.StopAsync(node);
            await cluster.StartNodeAsync(node, cluster.Options(node) with { Release = release });
            await cluster.UntilAsync(node, static status => status.IsReady);
        }
    }

    [Fact]
    public async Task A_node_stops_at_a_level_above_its_range_and_clients_cannot_ask_for_one()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        var (node, raise) = (cluster.Nodes[0], QueueCommand.RaiseLevel(ClusterLevel.Max + 1));
        await node.WhenReadyAsync(Limit);
        await using (var client = await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], WetwareClientOptions.Default, Limit))
        {
            await Assert.ThrowsAnyAsync<WetwareException>(async () => await client.Session.Queues.Commands.ExecuteAsync(raise, Limit));
        }

        Assert.False(node.Completion.IsCompleted);
        await node.Consensus.Loop.ProposeAsync(GroupInfo.First, Host.Services.Queues.GroupCalls.Encode(raise), s_patience);
        var stop = await Assert.ThrowsAnyAsync<WetwareException>(() => node.Completion.WaitAsync(s_patience, Limit));
        Assert.StartsWith(
            $"the cluster is at level {ClusterLevel.Max + 1}, and Wetware {Release.Current}",
            stop.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_command_that_an_older_node_does_not_take_fails_with_both_versions()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1, WetwareOptions.Default with { Release = s_old });
        await cluster.Nodes[0].WhenReadyAsync(Limit);
        await using var client = await WetwareClient.ConnectAsync(
            [$"{cluster.Nodes[0].Addresses[0]}"],
            WetwareClientOptions.Default,
            Limit
        );

        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
            await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.RaiseLevel(2), Limit)
        );

        Assert.EndsWith($"(the node runs Wetware {s_old}, and this client {Release.Current})", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(FailureReason.Invalid, refusal.Reason);
    }

    [Theory]
    [InlineData(ClusterLevel.Ninth, false, "serves no client before 0.9.0, and this one runs 0.8.0; upgrade the client")]
    [InlineData(ClusterLevel.Ninth, true, "because it is older than 0.9.0; take a backup with that release, stop all nodes")]
    [InlineData(ClusterLevel.Tenth, false, null)]
    [InlineData(ClusterLevel.Tenth, true, null)]
    public async Task A_node_refuses_the_nodes_and_clients_before_0_9_0(int level, bool isPeer, string? refusal)
    {
        await using var cluster = await ClusterSteps.MeetAsync(
            1,
            WetwareOptions.Default with
            {
                Release = Release.Current with { LevelMax = 10 },
            }
        );
        var failure = await Record.ExceptionAsync(() => DialAsync(cluster.Nodes[0], new("0.8.0", "", 1, level), isPeer));

        Assert.Equal(refusal is null, failure is null);
        Assert.Contains(refusal ?? "", failure?.Message ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_refuses_a_node_that_is_older_than_its_lowest_level()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1, WetwareOptions.Default with { Release = s_old });
        var later = Release.Current with { LevelMin = ClusterLevel.Max };

        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => DialAsync(cluster.Nodes[0], later, isPeer: false));
        Assert.Equal(FailureReason.Unsupported, failure.Reason);
        Assert.Contains("stop all nodes, and start them all with the new one", failure.Message, StringComparison.Ordinal);
    }

    private static async Task DialAsync(WetwareNode node, Release release, bool isPeer)
    {
        await node.WhenReadyAsync(Limit);
        await using var client = await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], WetwareClientOptions.Default, Limit);
        var dialer = client.Dialer with { Gate = new(release), IsPeer = isPeer };
        await using var remote = await dialer.DialAsync(node.Addresses[0], node.Peer, Limit);
    }

    private static async Task<string> NoteOfAsync(WetwareNode node)
    {
        await using (node)
        {
            await Processes.Dialogue.UntilAsync(() => Task.FromResult(node.Note.Contains("level", StringComparison.Ordinal)));
            return node.Note;
        }
    }

    private static async Task UntilAsync(WetwareNode node, Predicate<IReadOnlyList<GroupStatus>> holds)
    {
        for (var changed = node.GroupsChanged; !holds(node.Groups); changed = node.GroupsChanged)
        {
            await changed.WaitAsync(s_patience, Limit);
        }
    }
}
