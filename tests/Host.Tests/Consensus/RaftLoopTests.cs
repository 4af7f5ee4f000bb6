using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Consensus;

/// <summary>What the Raft loop of a node tells its callers. A client would hide these outcomes behind its retries.</summary>
[Simulated]
public sealed class RaftLoopTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(120);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_isolated_leader_steps_down_and_reports_the_outcome_of_its_proposals()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Limit);
        var old = await cluster.GetLeaderAsync(Limit);
        cluster.Partition(old);
        var lost = await PutAsync(old, "lost");
        Assert.Equal((OutcomeKind.Unknown, "the leadership changed while the command was in progress"), (lost.Kind, lost.Reason));
        var kept = await PutAsync(await cluster.GetLeaderAsync(Limit), "kept");
        Assert.True(kept.Kind == OutcomeKind.Committed, kept.Reason);

        cluster.Heal();
        Assert.NotNull(await old.Session.Keys.GetAsync("kept", Limit));
        Assert.Null(await old.Session.Keys.GetAsync("lost", Limit));
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Late_news_of_its_own_election_does_not_end_the_proposals_of_a_leader()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Limit);
        var leader = await cluster.GetLeaderAsync(Limit);
        var followers = cluster.Nodes.Where(node => node != leader).ToArray();
        await Task.WhenAll(followers.Select(node => cluster.PauseAsync(node, Limit)));
        var put = PutAsync(leader, "kept");

        // The turn of the first call appends the command.
        await leader.Consensus.Loop.CallAsync(GroupInfo.First, static () => true);
        await leader.Consensus.Loop.CallAsync(GroupInfo.First, TellOfElection);
        cluster.Heal();
        Assert.Equal(OutcomeKind.Committed, (await put).Kind);

        bool TellOfElection()
        {
            leader.Consensus.Group.AbandonProposals();
            return true;
        }
    }

    [Theory]
    [InlineData(ConditionKind.ConsensusBlocked)]
    [InlineData(ConditionKind.DiskStalled)]
    public async Task A_node_whose_loop_is_blocked_reports_it_and_refuses_commands_until_the_loop_continues(ConditionKind reported)
    {
        var folder = "";
        await using var cluster = await TestCluster.StartAsync(1, NoteFolder, null, Limit);
        var node = await cluster.GetLeaderAsync(Limit);
        if (reported == ConditionKind.DiskStalled)
        {
            // The probe of the disk cannot create its file.
            Directory.CreateDirectory(Path.Combine(folder, "log", "probe"));
        }

        using var disk = new SemaphoreSlim(0);
        using var entered = new SemaphoreSlim(0);
        var blocked = Task.Run(() => node.Consensus.Loop.CallAsync(GroupInfo.First, Block), Limit);
        await entered.WaitAsync(Limit);
        var read = node.Consensus.Loop.ReadAsync(GroupInfo.First, s_patience, null);
        Assert.Equal(OutcomeKind.Refused, (await PutAsync(node, "waiting")).Kind);
        Assert.Equal(FailureReason.Unavailable, (await Assert.ThrowsAsync<WetwareException>(() => read)).Reason);
        Assert.True(IsStalled());
        Assert.Equal(OutcomeKind.Refused, (await PutAsync(node, "refused")).Kind);

        disk.Release();
        Assert.True(await blocked);
        await Eventually.TrueAsync(() => !IsStalled());
        Assert.Equal(OutcomeKind.Committed, (await PutAsync(node, "kept")).Kind);
        Assert.Null(await node.Session.Keys.GetAsync("waiting", Limit));

        WetwareOptions NoteFolder(WetwareOptions options, int _)
        {
            folder = options.DataFolder;
            return options;
        }

        bool Block()
        {
            entered.Release();
            return disk.Wait(s_patience, Limit);
        }

        bool IsStalled() => node.CheckHealth().Conditions.Any(one => one.Kind == reported);
    }

    [Fact]
    public async Task A_member_that_fell_behind_the_log_catches_up_from_a_snapshot()
    {
        await using var cluster = await TestCluster.StartAsync(
            3,
            static (options, _) => options with { SnapshotEntries = 16 },
            null,
            Limit
        );
        var slow = cluster.Nodes[2];
        await cluster.KillAsync(slow);
        var leader = await cluster.GetLeaderAsync(Limit);
        var missed = (await PutAsync(leader, "missed")).Index;
        var log = leader.Consensus.StoredLog.Group(GroupInfo.First);
        await Eventually.TrueAsync(async () =>
        {
            await PutAsync(leader, "filler");
            return await leader.Consensus.Loop.CallAsync(GroupInfo.First, () => log.FirstIndex > missed);
        });

        slow = await cluster.RestartAsync(slow, Limit);
        Assert.True(await slow.Consensus.Loop.ReadAsync(GroupInfo.First, s_patience, null) > missed);
        Assert.NotNull(await slow.Session.Keys.GetAsync("missed", Limit));
    }

    [Fact]
    public async Task A_read_on_any_member_sees_every_write_that_ended_before_it_began()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Limit);
        var leader = await cluster.GetLeaderAsync(Limit);
        for (var i = 0; i < 50; i++)
        {
            var written = await PutAsync(leader, "key");
            Assert.Equal(OutcomeKind.Committed, written.Kind);
            var read = await Task.WhenAll(
                cluster.Nodes.Select(static node => node.Consensus.Loop.ReadAsync(GroupInfo.First, s_patience, null))
            );
            Assert.All(read, index => Assert.True(index >= written.Index));
        }
    }

    [Fact]
    public async Task A_turn_that_fails_ends_the_events_that_it_has_not_reached()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        var read = new LinearizableRead(long.MaxValue);
        loop.Post([
            new RaftEvent(RaftEventKind.Call, GroupInfo.First) { Subject = (Action)(static () => throw new IOException("lost")) },
            new RaftEvent(RaftEventKind.Read, GroupInfo.First) { Subject = read },
        ]);
        await Assert.ThrowsAsync<IOException>(() => loop.Ended.WaitAsync(s_patience, Limit));
        Assert.IsType<WetwareException>(read.Done.Exception?.InnerException);
    }

    [Fact]
    public async Task A_turn_that_fails_while_the_loop_is_stopped_ends_its_reads()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        var stopping = Task.CompletedTask;
        var read = loop.ReadAsync(GroupInfo.First, s_patience, () =>
        {
            stopping = Task.Run(loop.Dispose);
            SpinWait.SpinUntil(() => loop.IsStopping, s_patience);
            throw new IOException("lost");
        });
        await Assert.ThrowsAsync<IOException>(() => loop.Ended.WaitAsync(s_patience, Limit));
        await stopping;
        Assert.IsType<WetwareException>(read.Exception?.InnerException);
    }

    [Fact]
    public async Task A_stopping_leader_transfers_its_leadership()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Limit);
        var old = await cluster.GetLeaderAsync(Limit);
        await old.Consensus.Loop.TransferLeadershipAsync(s_patience);

        Assert.False(old.Groups[0].IsLeader);
        var next = await cluster.GetLeaderAsync(Limit);
        Assert.NotSame(old, next);
        Assert.Equal(OutcomeKind.Committed, (await PutAsync(next, "key")).Kind);
    }

    [Fact]
    public async Task A_follower_drops_a_proposal_and_says_why()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Limit);
        var leader = await cluster.GetLeaderAsync(Limit);
        var outcome = await PutAsync(cluster.Nodes.First(node => node != leader), "key");
        Assert.Equal((OutcomeKind.Dropped, "this node does not lead"), (outcome.Kind, outcome.Reason));
    }

    private static Task<Outcome> PutAsync(WetwareNode node, string key)
    {
        var command = QueueCommand.Transact(QueueOperation.Put(Encoding.UTF8.GetBytes(key), default));
        return node.Consensus.Loop.ProposeAsync(GroupInfo.First, GroupCalls.Encode(command), s_patience).AsTask();
    }
}
