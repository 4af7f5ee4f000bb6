using System.Reflection;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Testing;

namespace Wetware.Host.Tests.Upgrades;

/// <summary>The state of a replica changes outside its log, as it does after a command that is not deterministic.</summary>
[Long]
[Simulated]
public sealed class DivergenceTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_leader_in_the_minority_sets_its_log_aside_and_gets_the_state_of_the_majority()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.FoundAsync();
        var leader = Enumerable.Range(0, 3).First(node => cluster[node].Groups[0].Node == cluster[0].Groups[0].Leader);
        await SpoilAsync(cluster[leader], by: 1);
        await cluster.PutAsync(leader, "after");

        var restart = await Assert.ThrowsAsync<RestartException>(() => cluster[leader].Completion.WaitAsync(s_patience, Limit));
        Assert.Contains("digest mismatch", restart.Message, StringComparison.Ordinal);
        await cluster.StartNodesAsync(leader);
        await cluster.WholeAsync();
        Assert.True(await cluster.HasAsync(leader, "after"));
        Assert.Single(Directory.GetDirectories(cluster.Data(leader), "log.damaged-*"));
        await cluster.UntilAsync(leader, status => (status.Applied, status.Digest) == DigestOf(cluster[(leader + 1) % 3]));
    }

    [Fact]
    public async Task Between_builds_or_without_a_majority_nothing_is_overwritten()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default);
        await cluster.StartNodesAsync(0, 1);
        await cluster.StartNodeAsync(2, cluster.Options(2) with { Release = Release.Current with { Commit = "other" } });
        await cluster.WholeAsync();

        await SpoilAsync(cluster[2], by: 1);
        await cluster.PutAsync(0, "one differs");
        await cluster.UntilAsync(2, static status => status is { DigestState: DigestState.Diverged, IsReady: false });
        await cluster.UntilAsync(0, static status => status.DigestState == DigestState.OthersDiffer && status.Note.Contains("+other"));
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => cluster[2].Consensus.Loop.ReadAsync(new(1), s_patience, null));
        Assert.Contains("nothing is overwritten", refusal.Message, StringComparison.Ordinal);

        await SpoilAsync(cluster[1], by: 2);
        await cluster.PutAsync(0, "all differ");
        await cluster.UntilAsync(0, static status => status.DigestState == DigestState.Disputed);
        await cluster.UntilAsync(1, static status => status.DigestState == DigestState.Disputed);

        refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => cluster[0].Consensus.Loop.ReadAsync(new(1), s_patience, null));
        Assert.Contains("No majority has one state", refusal.Message, StringComparison.Ordinal);

        // A start computes the state from the log again.
        await cluster.StopAsync(1);
        await cluster.StopAsync(2);
        await cluster.StartNodesAsync(1, 2);
        for (var node = 0; node < 3; node++)
        {
            await cluster.UntilAsync(node, static status => status is { DigestState: DigestState.Agreed, IsReady: true });
            Assert.Empty(Directory.GetDirectories(cluster.Data(node), "log.damaged-*"));
        }
    }

    [Fact]
    public async Task Every_node_names_a_diverged_learner()
    {
        await using var cluster = await TestCluster.StartAsync(
            4,
            static (options, i) => i < 3 ? options : options with { Votes = false, Release = Release.Current with { Commit = "other" } },
            null,
            Limit
        );
        var learner = cluster.Nodes[3].Groups[0].Node;
        await SpoilAsync(cluster.Nodes[3], by: 1);
        await cluster.Nodes[0].Session.Keys.PutAsync("k", default, default, Limit);
        await Eventually.TrueAsync(() =>
            cluster.Nodes.All(node =>
                node.CheckHealth().Faults.Any(one => one.Kind == Protocol.Health.ConditionKind.DigestMismatch && one.Replica == learner)
            )
        );
        Assert.All(cluster.Nodes.Take(3), static node => Assert.True(node.CheckHealth().IsReady));
    }

    private static (LogIndex, ulong) DigestOf(WetwareNode node) => (node.Groups[0].Applied, node.Groups[0].Digest);

    /// <summary>Changes a part of the replicated state that no command repairs.</summary>
    private static Task<bool> SpoilAsync(WetwareNode node, int by) => node.Consensus.Loop.CallAsync(GroupInfo.First, () =>
        {
            const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
            var machine = node.Consensus.Queues.Current;
            var state = machine.GetType().GetField("_state", Private)!.GetValue(machine)!;
            var queues = state.GetType().GetField("Dirty")!.GetValue(state)!;
            var hash = queues.GetType().GetProperty("HashSum")!;
            hash.SetValue(queues, (ulong)hash.GetValue(queues)! + (ulong)by);
            return true;
        });
}
