using Wetware.Core;

namespace Wetware.Raft.Tests;

/// <summary>Steps whose absence loses no data, and only makes a group wait.</summary>
public sealed class LivenessTests
{
    [Fact]
    public void TimersFireAtTheirTicks()
    {
        var cluster = Led(static config => config with { HeartbeatTicks = 3 });
        var heartbeats = 0;
        cluster.Passes = message => message.Type != MessageType.MsgHeartbeat || ++heartbeats > 0;
        cluster.Tick(9);
        Assert.Equal(2 * 3, heartbeats);

        cluster.Tick(cluster[2].Raft.Core.RandomizedElectionTicks - 1, only: 2);
        Assert.Equal(Role.Follower, cluster[2].Raft.SoftState.Role);
        cluster[2].Raft.Tick();
        Assert.Equal(Role.PreCandidate, cluster[2].Raft.SoftState.Role);
    }

    [Fact]
    public void AWokenLeaderWakesAllAndAWokenFollowerWaitsHalfAsLong()
    {
        var cluster = Led();
        Assert.True(cluster[1].Raft.TryQuiesce());
        cluster.Settle();
        cluster[2].Raft.Wake();
        Assert.Equal(cluster[2].Raft.Core.RandomizedElectionTicks / 2, cluster[2].Raft.Core.ElectionElapsed);
        cluster[1].Raft.Wake();
        cluster.Settle();
        Assert.DoesNotContain(cluster.Nodes, node => node.Raft.IsQuiescent);
    }

    [Fact]
    public void AGroupSleepsUnderItsNextLeaderToo()
    {
        var cluster = Led();
        cluster.Tick(5);
        HandOver(cluster, 1, 2);
        Assert.True(cluster[2].Raft.TryQuiesce());
        cluster.Settle();
        Assert.True(cluster[3].Raft.IsQuiescent);
    }

    [Fact]
    public void ATransferBringsItsTargetUpAndIsNotProlongedByRepeatingIt()
    {
        var cluster = Led();
        cluster.Cut(2);
        cluster.Propose(1, "missed");
        cluster[1].Raft.TransferLeader(new(2));
        cluster.Tick(9, only: 1);
        cluster[1].Raft.TransferLeader(new(2));
        cluster.Tick(1, only: 1);
        Assert.Equal(NodeId.None, cluster[1].Raft.Transferee);
        cluster.Heal();
        HandOver(cluster, 1, 2);
    }

    [Fact]
    public void ALeaderWhoseDiskIsAlwaysBusyButAdvancesStays()
    {
        var cluster = Led();
        for (var tick = 0; tick < 30; tick++)
        {
            cluster[1].HoldsAppends = true;
            Assert.Equal(StepResult.Ok, cluster.Propose(1, "x"));
            cluster.Tick(1);
            cluster[1].HoldsAppends = false;
            cluster.Settle();
        }

        Assert.Equal([1UL], cluster.Leaders);
    }

    [Fact]
    public void EntriesThatWereReplacedDoNotCountAgainstALaterTerm()
    {
        var cluster = Led(static config => config with { UncommittedBytesMax = 4, CheckQuorum = false });
        cluster.Cut(1);
        Assert.Equal(
            [StepResult.Ok, StepResult.Ok, StepResult.ProposalDropped],
            [cluster.Propose(1, "ab"), cluster.Propose(1, "cd"), cluster.Propose(1, "e")]
        );
        cluster.Elect(2);
        cluster.Heal();
        cluster.Tick(1);
        HandOver(cluster, 2, 1);
        Assert.Equal(StepResult.Ok, cluster.Propose(1, "e"));
    }

    [Fact]
    public void ARemovedLeaderThatAloneKnowsTheCommitTellsACandidate()
    {
        var cluster = new TestCluster(2);
        cluster.Elect(1);
        var before = cluster[1].Raft.LastIndex;
        cluster.Passes = message => message.Type != MessageType.MsgApp || (message.Index == before && message.Commit == before);
        cluster[1].Raft.ProposeConfChange(new ConfChangeV2(ConfChangeTransition.Auto, [new(ConfChangeType.RemoveNode, new(1))], default));
        cluster.Propose(1, "only here");
        Assert.Empty(cluster.Leaders);
        cluster.Tick(60);
        Assert.Equal([2UL], cluster.Leaders);
    }

    [Fact]
    public void AnEntryWhoseAcknowledgementsAreLostCommitsWithoutAFurtherOne()
    {
        var cluster = Led(static config => config with { QuietCommits = true });
        var leader = cluster[1].Raft;
        cluster.Passes = static message => message.Type != MessageType.MsgAppResp;
        cluster.Propose(1, "last");
        Assert.True(leader.HardState.Commit < leader.LastIndex);
        cluster.Heal();
        cluster.Tick(2);
        Assert.Equal(leader.LastIndex, leader.HardState.Commit);
    }

    [Fact]
    public void AFollowerThatDoubtsItsLogIsProbedAndAnswers()
    {
        var cluster = Led(static config => config with { QuietCommits = true });
        var (leader, answers) = (cluster[1].Raft, 0);
        cluster.Passes = message => message.Type != MessageType.MsgAppResp || ++answers > 0;
        leader.Step(
            new()
            {
                Type = MessageType.MsgAppResp,
                From = new(2),
                Term = leader.HardState.Term,
                Reject = true,
                Context = Message.Unsure,
            }
        );
        cluster.Settle();
        Assert.Equal(1, answers);
    }

    [Fact]
    public void AMemberThatIsNewerThanTheSnapshotMakesTheLeaderAskForAnother()
    {
        var cluster = Led();
        cluster.Add(4, config: null);
        cluster.Change(1, ConfChangeTransition.Auto, new ConfChangeSingle(ConfChangeType.AddLearnerNode, new(4)));
        Assert.True(cluster[1].Raft.NeedsNewerSnapshot);
        cluster[1].Compact();
        cluster.Tick(1);
        Assert.Equal((false, cluster[1].Raft.Applied), (cluster[1].Raft.NeedsNewerSnapshot, cluster[4].Raft.Applied));
    }

    [Fact]
    public void ACandidateThatAppliesItsOwnRemovalGivesUp()
    {
        var cluster = new TestCluster(3);
        cluster[1].Raft.Campaign();
        Assert.Null(
            cluster[1].Raft.ApplyConfChange(new ConfChangeV2(ConfChangeTransition.Auto, [new(ConfChangeType.RemoveNode, new(1))], default))
        );
        cluster.Settle();
        Assert.Equal(Role.Follower, cluster[1].Raft.SoftState.Role);
    }

    [Fact]
    public void FollowersShareOneReadOfTheLog()
    {
        var cluster = Led();
        cluster[1].Raft.Propose(new byte[] { 1 });
        cluster.Collect();
        Assert.True(cluster.Messages[0].Entries.Equals(cluster.Messages[1].Entries));
    }

    [Fact]
    public void ASnapshotOfEntriesInTheLogCommitsThem()
    {
        var cluster = Led();
        cluster.Passes = static message => message.Type != MessageType.MsgAppResp;
        cluster.Propose(1, "x");
        var (raft, term) = (cluster[2].Raft, cluster[2].Raft.HardState.Term);
        raft.Step(
            new()
            {
                Type = MessageType.MsgSnap,
                From = new(1),
                Term = term,
                Snapshot = new(new(raft.LastIndex, term, raft.ConfState), default),
            }
        );
        Assert.Equal(raft.LastIndex, raft.HardState.Commit);
    }

    [Fact]
    public void ALateVoteIsNoPreVote()
    {
        var cluster = Led();
        var raft = cluster[2].Raft;
        raft.Campaign();
        cluster.Collect();
        raft.Step(
            new()
            {
                Type = MessageType.MsgVoteResp,
                From = new(3),
                Term = raft.HardState.Term,
            }
        );
        Assert.Equal(Role.PreCandidate, raft.SoftState.Role);
    }

    private static TestCluster Led(Func<RaftConfig, RaftConfig>? configure = null)
    {
        var cluster = new TestCluster(3, configure);
        cluster.Elect(1);
        return cluster;
    }

    private static void HandOver(TestCluster cluster, ulong from, ulong to)
    {
        cluster[from].Raft.TransferLeader(new(to));
        cluster.Settle();
        Assert.Equal([to], cluster.Leaders);
    }
}
