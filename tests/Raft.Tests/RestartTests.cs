using Wetware.Core;
using Wetware.Raft.Consensus;

namespace Wetware.Raft.Tests;

/// <summary>A member that doubts its disk withholds its vote as long as it must, and no longer.</summary>
public sealed class RestartTests
{
    [Theory]
    [InlineData(9, 2, false)]
    [InlineData(6, 3, false)]
    [InlineData(7, 3, true)]
    [InlineData(1, 4, true)]
    public void LostEntriesAreInALogThatReachesTheHighestClaimOrALaterTerm(ulong last, ulong term, bool isHeld)
    {
        var debt = new Debt();
        debt.Claim(new(9), new(2));
        Array.ForEach([5UL, 7UL, 6UL], index => debt.Claim(new(index), new(3)));
        Assert.Equal(isHeld, debt.IsHeldBy(new(last), new(term)));
    }

    [Fact]
    public void AMemberMayCampaignOnceAllHaveAnsweredOrAfterTwoTimeouts()
    {
        var cluster = Restarted();
        cluster.Cut(3);
        cluster.Tick(19, only: 1);
        Assert.False(cluster[1].Raft.Core.IsPromotable);
        cluster.Tick(1, only: 1);
        cluster[1].Raft.Campaign();
        Assert.NotEqual(Role.Follower, cluster[1].Raft.SoftState.Role);
        Assert.False(cluster[1].Raft.Core.MayLackVotes);

        cluster = Restarted();
        cluster.Tick(1);
        cluster.Elect(1);
        Assert.All(cluster.Nodes, node => Assert.False(node.Raft.Core.RollCall.IsOpen));
    }

    [Fact]
    public void ALeaderStartsTheWaitAgain()
    {
        var cluster = Restarted();
        var raft = cluster[2].Raft;
        cluster.Tick(1);
        Assert.True(raft.Core.IsPromotable);
        raft.Step(
            new()
            {
                Type = MessageType.MsgHeartbeat,
                From = new(1),
                Term = raft.HardState.Term,
            }
        );
        raft.Tick();
        Assert.False(raft.Core.IsPromotable);
    }

    [Fact]
    public void AWaitingMemberTellsTheLeaderOfItsLaterTerm()
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true, PreVote = false, CheckQuorum = false });
        cluster.Elect(1);
        cluster.Cut(3);
        cluster[3].Raft.Campaign();
        cluster.Tick(1);
        cluster.Restart(3);
        cluster.Heal();

        cluster.Tick(200);

        var leader = Assert.Single(cluster.Leaders);
        Assert.All(cluster.Nodes, node => Assert.Equal(leader, node.Raft.SoftState.Leader.Value));
    }

    [Fact]
    public void AMemberThatRestartsInAnIdleClusterCanTakeTheLeadership()
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true });
        cluster.Elect(1);
        cluster.Tick(2);
        cluster.Restart(3);
        cluster.Tick(2);

        cluster[1].Raft.TransferLeader(new(3));
        cluster.Settle();

        Assert.Equal([3UL], cluster.Leaders);
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void ALeaderThatIsSilentForATimeoutIsNotReported(int ticks, bool isReported)
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        cluster[2].Raft.Core.RandomizedElectionTicks = 19;
        cluster.Tick(ticks, only: 2);
        cluster[2]
            .Raft.Step(
                new()
                {
                    Type = MessageType.MsgPreVote,
                    From = new(3),
                    Term = new(1),
                    Context = Message.RollCall,
                }
            );
        cluster.Collect();
        Assert.Equal(isReported, Assert.Single(cluster.Messages).Reject);
    }

    [Fact]
    public void AHeartbeatThatCommitsBeyondTheLogProvesALoss()
    {
        var raft = new TestCluster(3)[2].Raft;
        raft.Step(
            new()
            {
                Type = MessageType.MsgHeartbeat,
                From = new(1),
                Term = new(2),
                Commit = new(5),
            }
        );
        Assert.Equal(new LogIndex(5), raft.RepairsUpTo);
    }

    [Fact]
    public void ANewMemberHasNoLeaseToWaitFor()
    {
        var cluster = new TestCluster(3, static config => config with { ReadMode = ReadMode.LeaseBased });
        cluster[1].Raft.Campaign();
        cluster.Settle();
        Assert.Equal([1UL], cluster.Leaders);
    }

    private static TestCluster Restarted()
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true });
        cluster.Elect(1);
        Array.ForEach([1UL, 2UL, 3UL], cluster.Restart);
        return cluster;
    }
}
