using Wetware.Raft.Consensus;

namespace Wetware.Raft.Tests;

/// <summary>What a member may confirm, and what it must forget, in states that a healthy group rarely reaches.</summary>
public sealed class MemberGuardTests
{
    [Theory]
    [InlineData(ReadMode.Safe, 0)]
    [InlineData(ReadMode.LeaseBased, 1)]
    public void ALeaderIsForgottenOnlyWithoutLeases(ReadMode mode, ulong leader)
    {
        var raft = new TestCluster(3, config => config with { ReadMode = mode })[2].Raft;
        raft.Step(From(1, MessageType.MsgHeartbeat));
        raft.ForgetLeader();
        Assert.Equal(leader, raft.SoftState.Leader.Value);
    }

    [Theory]
    [InlineData(false, 0, 1)]
    [InlineData(false, 1, 1)]
    [InlineData(true, 0, 0)]
    [InlineData(true, 1, 1)]
    public void OnlyAnEmptyAppendCanWaiveItsAnswer(bool waives, int count, int answers)
    {
        var cluster = Start();
        var append = Append(from: 1, term: 2, after: 2, afterTerm: 2);
        cluster[2].Raft.Step(append with { Entries = append.Entries[..count], Context = waives ? Message.NoAnswer : 0 });
        cluster.Collect();
        Assert.Equal(answers, cluster.Messages.Count);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public void AForwardedReadKeepsItsRequesterWhoAloneConfirmsTheTerm(bool confirms, ulong term)
    {
        var cluster = Start(confirms);
        cluster[2].Raft.ReadIndex(7);
        cluster[2].Raft.Step(From(3, MessageType.MsgReadIndex, term: 0) with { Context = 8, Index = new(1) });
        cluster.Collect();
        Assert.Equal([(2UL, 7UL, term), (3UL, 8UL, 0UL)], cluster.Messages.Select(one => (one.From.Value, one.Context, one.Index.Value)));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    public void NeitherAnEarlierNorAnUnsentRoundConfirmsARead(ulong round, int reads)
    {
        var cluster = Start();
        cluster.Tick(1);
        cluster[1].Raft.ReadIndex(7);
        cluster[1].Raft.Step(From(2, MessageType.MsgHeartbeatResp) with { Context = round });
        cluster.Collect();
        Assert.Equal(reads, cluster[1].Reads.Count);
    }

    [Fact]
    public void AReadOfADeposedLeaderIsNotAnsweredWhenItLeadsAgain()
    {
        var cluster = Start();
        cluster.Cut(1);
        cluster.Elect(2);
        cluster[1].Raft.ReadIndex(7);
        cluster.Settle();
        cluster.Heal();
        cluster.Tick(1, only: 2);
        cluster.Elect(1);
        cluster[1].Raft.ReadIndex(8);
        cluster.Tick(3);
        Assert.Equal([new ReadState(cluster[1].Raft.LastIndex, 8)], cluster[1].Reads);
    }

    [Fact]
    public void PostponedAndWaitingReadsCountUntilAReset()
    {
        var reads = new ReadIndexes();
        Action[] additions = [() => reads.Postpone(default, 7), () => reads.Wait(default, 7, default)];
        foreach (var add in additions)
        {
            Assert.Equal(1UL, reads.StartRound(0));
            add();
            Assert.False(reads.IsIdle);
            reads.Reset();
            Assert.True(reads.IsIdle);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AnEntryThatIsReplacedBeforeItsReadyIsNotStored(bool bySnapshot)
    {
        var cluster = Start();
        var raft = cluster[1].Raft;
        cluster.Cut(1);
        cluster.Propose(1, "stored");
        raft.Propose("replaced"u8.ToArray());
        if (bySnapshot)
        {
            raft.Step(From(2, MessageType.MsgSnap, term: 3) with { Snapshot = new(new(new(3), new(3), raft.ConfState), default) });
        }

        raft.Step(Append(from: 2, term: 3, after: 3, afterTerm: bySnapshot ? 3UL : 2));
        cluster.Collect();
        Assert.Equal((LogRead.Ok, 3UL), (cluster[1].Storage.Term(new(4), out var term), term.Value));
    }

    [Fact]
    public void AMemberWithoutItsCommittedEntriesStartsOnlyToRepair()
    {
        var storage = Start()[2].Storage;
        storage.SetHardState(storage.HardState with { Commit = new(3) });
        Assert.Throws<InconsistentStorageException>(() => new TestNode(2, storage, config => config));
        var raft = new TestNode(2, storage, config => config with { LostUpTo = new(3) }).Raft;
        Assert.Equal((true, 2UL), (raft.IsRepairing, raft.HardState.Commit.Value));
    }

    [Theory]
    [InlineData(4, 2, true)]
    [InlineData(5, 1, true)]
    [InlineData(5, 2, false)]
    [InlineData(4, 3, false)]
    [InlineData(4, 0, false)]
    public void ADamagedMajorityElectsOnlyALogThatCoversWhatItHasLost(ulong lostUpTo, ulong lostTerm, bool elects)
    {
        var isDamaged = false;
        var cluster = new TestCluster(3, config =>
            isDamaged ? config with { LostUpTo = new(lostUpTo), LostTermMax = new(lostTerm) } : config
        );
        cluster.Elect(2);
        cluster[2].Raft.TransferLeader(new(1));
        cluster.Settle();
        var (second, third) = (cluster.BackUp(2), cluster.BackUp(3));
        cluster.Propose(1, "x");
        cluster.Restart(1);
        isDamaged = true;
        cluster.Restore(2, second);
        cluster.Restore(3, third);

        cluster.Tick(100);

        Assert.Equal(elects ? [1UL] : [], cluster.Leaders);
        Assert.Equal(elects ? 5UL : 3, cluster[2].Raft.HardState.Commit.Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OnlyAnUnconfirmedDiskMayLackVotesAfterALongSilence(bool isConfirmed)
    {
        var cluster = new TestCluster(3, config => config with { AsksAfterRestart = true, SkipsTerms = true });
        cluster.Elect(1);
        cluster.Restart(2);
        cluster.Cut(isConfirmed ? [] : [2]);
        cluster.Propose(1, "x");
        cluster.Cut(2);
        cluster.Tick(200, only: 2);
        Assert.Equal(!isConfirmed, cluster[2].Raft.Core.MayLackVotes);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void OnlyAnEntryOfTheLeadersTermEndsARollCall(ulong made, bool staysOpen)
    {
        var raft = new TestNode(2, Start()[2].Storage, config => config with { AsksAfterRestart = true }).Raft;
        raft.Step(Append(from: 3, term: made, after: 2, afterTerm: 2) with { Term = new(3) });
        Assert.Equal((3UL, staysOpen), (raft.LastIndex.Value, raft.Core.RollCall.IsOpen));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ARollCallIsAnsweredWithTheEntriesThatAreLost(bool isDamaged)
    {
        var raft = new TestNode(2, Start()[2].Storage, config => config with { LostUpTo = new(isDamaged ? 10UL : 0) }).Raft;
        raft.Step(From(1, MessageType.MsgHeartbeat) with { Commit = new(isDamaged ? 2UL : 10) });
        Assert.Equal((2UL, 10UL), (raft.Core.AcknowledgedEnd.Term.Value, raft.Core.AcknowledgedEnd.Last.Value));
    }

    [Fact]
    public void ALaterLeaderThatRemindsOfFewerEntriesDoesNotEndADebt()
    {
        var raft = Start()[2].Raft;
        raft.Step(From(1, MessageType.MsgHeartbeat) with { Commit = new(10) });
        raft.Step(Append(from: 3, term: 2, after: 2, afterTerm: 2) with { Term = new(3) });
        raft.Step(From(3, MessageType.MsgApp, term: 3) with { Index = new(3), LogTerm = new(2), AcknowledgedUpTo = new(3) });
        Assert.Equal(10UL, raft.RepairsUpTo.Value);
    }

    [Fact]
    public void ALateReminderOfConfirmedEntriesBeginsNoDebt()
    {
        var raft = Start()[2].Raft;
        raft.Step(Append(from: 3, term: 2, after: 2, afterTerm: 2) with { Term = new(3) });
        raft.Step(Append(from: 3, term: 3, after: 3, afterTerm: 2));
        raft.Step(From(3, MessageType.MsgApp, term: 3) with { Index = new(3), LogTerm = new(2), AcknowledgedUpTo = new(3) });
        Assert.Equal((4UL, false), (raft.LastIndex.Value, raft.IsRepairing));
    }

    [Fact]
    public void ASecondSmallerLossEndsOnlyWithAnEntryOfTheLeadersTerm()
    {
        var raft = Start()[2].Raft;
        raft.Step(From(1, MessageType.MsgHeartbeat) with { Commit = new(4) });
        raft.Step(From(3, MessageType.MsgHeartbeat, term: 3) with { Commit = new(3) });
        raft.Step(Append(from: 3, term: 2, after: 2, afterTerm: 2) with { Term = new(3) });
        Assert.Equal((3UL, true), (raft.LastIndex.Value, raft.Core.WouldForget(new(3), new(2))));

        raft.Step(Append(from: 3, term: 2, after: 3, afterTerm: 2) with { Term = new(3) });
        raft.Step(Append(from: 3, term: 3, after: 4, afterTerm: 2));
        Assert.Equal((5UL, false), (raft.LastIndex.Value, raft.IsRepairing));
    }

    /// <summary>Member 1 leads term 2, and all have committed index 2.</summary>
    private static TestCluster Start(bool confirms = false)
    {
        var cluster = new TestCluster(3, config => config with { CheckQuorum = false, ReadsConfirmLeader = confirms });
        cluster[1].Storage.SetHardState(new(new(1), default, new(1)));
        cluster.Restart(1);
        cluster.Elect(1);
        return cluster;
    }

    private static Message From(ulong from, MessageType type, ulong term = 2) =>
        new()
        {
            Type = type,
            From = new(from),
            Term = new(term),
        };

    private static Message Append(ulong from, ulong term, ulong after, ulong afterTerm) =>
        From(from, MessageType.MsgApp, term) with
        {
            Index = new(after),
            LogTerm = new(afterTerm),
            Entries = new Entry[] { new(new(term), new(after + 1), EntryType.Normal, default) },
        };
}
