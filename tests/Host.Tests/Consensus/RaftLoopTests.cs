using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Reads;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Consensus;

public class RaftLoopTests
{
    private static readonly TimeSpan s_patience = MemoryCluster.Patience;

    [Fact]
    public async Task Every_committed_proposal_is_applied_once_on_every_replica()
    {
        using var cluster = new MemoryCluster(3);
        var outcomes = await Task.WhenAll(Enumerable.Range(1, 500).Select(i => cluster.CommitAsync(Number(i))));

        Assert.Equal(500, outcomes.Select(outcome => outcome.Index).Distinct().Count());
        await Converged(cluster, 500 * 501 / 2);
    }

    [Fact]
    public async Task An_isolated_leader_steps_down_and_reports_the_outcome_of_its_proposals()
    {
        using var cluster = new MemoryCluster(3);
        var old = await cluster.LeaderAsync();
        await old.Loop.ProposeAsync(MemoryCluster.Group, Number(1), s_patience);
        cluster.Cut(old.Id);
        var lost = old.Loop.ProposeAsync(MemoryCluster.Group, Number(1000), s_patience);
        var leader = await cluster.LeaderAsync(other: old.Id);
        var kept = await leader.Loop.ProposeAsync(MemoryCluster.Group, Number(2), s_patience);
        Assert.Equal(OutcomeKind.Committed, kept.Kind);

        cluster.Heal(old.Id);
        await Converged(cluster, 3);
        // Another entry has its place in the log, so it was definitely dropped.
        Assert.Equal(OutcomeKind.Dropped, (await lost.AsTask().WaitAsync(s_patience, TestContext.Current.CancellationToken)).Kind);
    }

    [Fact]
    public async Task A_member_that_fell_behind_the_log_catches_up_from_a_snapshot()
    {
        using var cluster = new MemoryCluster(3);
        var leader = await cluster.LeaderAsync();
        var slow = cluster.Members.First(member => member.Id != leader.Id);
        cluster.Cut(slow.Id);
        for (var i = 0; i < 300; i++)
        {
            await cluster.CommitAsync(Number(1));
        }

        cluster.Heal(slow.Id);
        await Converged(cluster, 300);
    }

    [Fact]
    public async Task A_read_on_any_member_sees_every_write_that_ended_before_it_began()
    {
        using var cluster = new MemoryCluster(3);
        for (var i = 1; i <= 50; i++)
        {
            await cluster.CommitAsync(Number(1));
            foreach (var member in cluster.Members)
            {
                ulong seen = 0;
                await member.Loop.ReadAsync(MemoryCluster.Group, s_patience, () => seen = member.Machine.Digest);
                Assert.Equal((ulong)i, seen);
            }
        }
    }

    [Fact]
    public async Task A_turn_that_fails_ends_the_events_that_it_has_not_reached()
    {
        using var cluster = new MemoryCluster(1);
        var (loop, read) = ((await cluster.LeaderAsync()).Loop, new LinearizableRead(long.MaxValue));
        loop.Post([
            new RaftEvent(RaftEventKind.Call, MemoryCluster.Group) { Subject = (Action)(static () => throw new IOException("lost")) },
            new RaftEvent(RaftEventKind.Read, MemoryCluster.Group) { Subject = read },
        ]);
        await Assert.ThrowsAsync<IOException>(() => loop.Ended.WaitAsync(s_patience, TestContext.Current.CancellationToken));
        Assert.IsType<WetwareException>(read.Done.Exception?.InnerException);
    }

    [Fact]
    public async Task A_turn_that_fails_while_the_loop_is_stopped_ends_its_reads()
    {
        using var cluster = new MemoryCluster(1);
        var (loop, stopping) = ((await cluster.LeaderAsync()).Loop, Task.CompletedTask);
        var read = loop.ReadAsync(MemoryCluster.Group, s_patience, () =>
        {
            stopping = Task.Run(loop.Dispose);
            SpinWait.SpinUntil(() => loop.IsStopping, s_patience);
            throw new IOException("lost");
        });
        await Assert.ThrowsAsync<IOException>(() => loop.Ended.WaitAsync(s_patience, TestContext.Current.CancellationToken));
        await stopping;
        Assert.IsType<WetwareException>(read.Exception?.InnerException);
    }

    [Fact]
    public async Task A_stopping_leader_transfers_its_leadership()
    {
        using var cluster = new MemoryCluster(3);
        var old = await cluster.LeaderAsync();
        await old.Loop.ProposeAsync(MemoryCluster.Group, Number(1), s_patience);
        await old.Loop.TransferLeadershipAsync(s_patience);

        Assert.False(old.Group.Status.IsLeader);
        var next = await cluster.LeaderAsync(other: old.Id);
        Assert.Equal(OutcomeKind.Committed, (await next.Loop.ProposeAsync(MemoryCluster.Group, Number(2), s_patience)).Kind);
    }

    [Fact]
    public async Task A_follower_drops_a_proposal_and_says_why()
    {
        using var cluster = new MemoryCluster(3);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member.Id != leader.Id);
        var outcome = await follower.Loop.ProposeAsync(MemoryCluster.Group, Number(1), s_patience);
        Assert.Equal((OutcomeKind.Dropped, "this node does not lead"), (outcome.Kind, outcome.Reason));
    }

    private static byte[] Number(int value)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        return bytes;
    }

    private static async Task Converged(MemoryCluster cluster, ulong sum)
    {
        foreach (var member in cluster.Members)
        {
            while (true)
            {
                var change = member.Group.Changed;
                if (member.Group.Status.Digest == sum)
                {
                    break;
                }

                await change.WaitAsync(s_patience, TestContext.Current.CancellationToken);
            }
        }
    }
}
