using Wetware.Core;

namespace Wetware.Raft.Tests;

/// <summary>
/// A member's disk is replaced by an older copy. Both sides notice it, and the member votes for no log that lacks what it lost.
/// </summary>
public class OldCopyTests
{
    [Fact]
    public void AMemberWithAnOlderCopyVotesForNoLogThatLacksWhatItLost()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        cluster.Propose(1, "a");
        var backup = cluster.BackUp(3);
        cluster.Propose(1, "b");
        cluster.Passes = static message => message.Entries.IsEmpty || message.To != new NodeId(2);
        cluster.Propose(1, "c");
        var last = cluster[1].Raft.LastIndex;
        cluster.Restore(3, backup);
        cluster.Passes = static message => message.Entries.IsEmpty;
        cluster.Tick(3);

        Assert.Equal(last, cluster[3].Raft.RepairsUpTo);
        Assert.True(cluster[1].Raft.TryProgress(new(3), out var progress));
        Assert.Equal((last, backup.LastIndex), (progress.RepairsUpTo, progress.Match));
        cluster.Cut(1);
        cluster[2].Raft.ForgetLeader();
        cluster[3].Raft.ForgetLeader();
        cluster[2].Raft.Campaign();
        cluster.Settle();
        Assert.NotEqual(Role.Leader, cluster[2].Raft.SoftState.Role);

        cluster.Heal();
        cluster.Tick(40);
        Assert.Equal(default, cluster[3].Raft.RepairsUpTo);
        Assert.Equal(["a", "b", "c"], cluster[3].Data);
        Assert.True(cluster[cluster.Leaders.Single()].Raft.TryProgress(new(3), out progress));
        Assert.Equal(default, progress.RepairsUpTo);
    }

    /// <summary>The next restart finds the older copy again, and must not forget what the leader said about it.</summary>
    [Fact]
    public void AMemberRemembersOverARestartWhatItLost()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        var backup = cluster.BackUp(3);
        cluster.Passes = static message => message.Entries.IsEmpty || message.To != new NodeId(2);
        cluster.Propose(1, "a");
        var last = cluster[1].Raft.LastIndex;
        cluster.Restore(3, backup);
        cluster.Passes = static message => message.Entries.IsEmpty;
        cluster.Tick(3);
        Assert.Equal(last, cluster[3].Raft.RepairsUpTo);

        cluster.Cut(1);
        cluster.Restart(3);
        Assert.Equal(last, cluster[3].Raft.RepairsUpTo);
        cluster.Tick(60);
        Assert.DoesNotContain(cluster.Leaders, static id => id != 1);

        cluster.Heal();
        cluster.Tick(60);
        Assert.Equal(["a"], cluster[3].Data);
        cluster.Restart(3);
        Assert.Equal(default, cluster[3].Raft.RepairsUpTo);
    }

    /// <summary>No leader can tell the member that its disk is old, because all restart together. So it asks the others.</summary>
    [Fact]
    public void WhenAllRestartTogetherAMemberWithAnOlderCopyElectsNobodyWhoLacksWhatItLost()
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true });
        cluster.Elect(1);
        var backup = cluster.BackUp(3);
        cluster.Passes = static message => message.Entries.IsEmpty || message.To != new NodeId(2);
        cluster.Propose(1, "a");
        cluster.Restart(1);
        cluster.Restart(2);
        cluster.Restore(3, backup);
        cluster.Heal();
        cluster.Tick(2);
        cluster[2].Raft.Campaign();
        cluster.Settle();
        cluster[3].Raft.Campaign();
        cluster.Settle();
        Assert.Empty(cluster.Leaders);

        cluster.Tick(60);
        Assert.Equal([1UL], cluster.Leaders);
        Assert.Equal(["a"], cluster[3].Data);
    }

    [Fact]
    public void ARestartedMemberHeedsACandidateAlthoughAnotherVoterIsGone()
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true });
        cluster.Elect(1);
        cluster.Propose(1, "a");
        cluster.Restart(2);
        cluster.Restart(3);
        cluster.Cut(1);
        cluster.Tick(100);
        Assert.Single(cluster.Leaders, static id => id != 1);
    }

    /// <summary>Of two voters, the one that has everything needs the vote of the one that does not.</summary>
    [Fact]
    public void AMemberWithAnOlderCopyVotesForALogThatHasWhatItLost()
    {
        var cluster = new TestCluster(2);
        cluster.Elect(1);
        cluster.Propose(1, "a");
        var backup = cluster.BackUp(2);
        cluster.Propose(1, "b");
        cluster.Restore(2, backup);
        cluster.Passes = static message => message.Entries.IsEmpty || message.To != new NodeId(2);
        cluster.Tick(3);
        Assert.Equal(cluster[1].Raft.LastIndex, cluster[2].Raft.RepairsUpTo);

        cluster.Restart(1);
        cluster.Heal();
        cluster.Tick(60);
        Assert.Equal([1UL], cluster.Leaders);
        Assert.Equal(default, cluster[2].Raft.RepairsUpTo);
        Assert.Equal(["a", "b"], cluster[2].Data);
    }

    [Fact]
    public void WhatWasAcknowledgedAndIsNotCommittedIsMissedToo()
    {
        var cluster = new TestCluster(5);
        cluster.Elect(1);
        var backup = cluster.BackUp(3);
        cluster.Cut(1, 3);
        cluster.Propose(1, "held by two of five");
        var last = cluster[1].Raft.LastIndex;
        Assert.Equal(last, cluster[3].Raft.LastIndex);
        cluster.Restore(3, backup);
        cluster[1].Raft.ReportUnreachable(new(3));
        cluster.Passes = static message => message.Entries.IsEmpty && message.From.Value is 1 or 3 && message.To.Value is 1 or 3;
        cluster.Tick(3);
        Assert.Equal(last, cluster[3].Raft.RepairsUpTo);

        cluster.Heal();
        cluster.Tick(40);
        Assert.Equal(default, cluster[3].Raft.RepairsUpTo);
        Assert.Equal(["held by two of five"], cluster[3].Data);
    }

    [Fact]
    public void AnOldCopyWhoseEndTheLeaderNeverHadIsNotTakenForTheLeadersLog()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(3);
        cluster.Cut(3);
        for (var i = 0; i < 5; i++)
        {
            cluster.Propose(3, "only here");
        }

        var backup = cluster.BackUp(3);
        cluster[1].Raft.ForgetLeader();
        cluster[2].Raft.ForgetLeader();
        cluster.Elect(1);
        cluster.Heal();
        cluster.Propose(1, "a");
        cluster.Tick(5);
        Assert.Equal(["a"], cluster[3].Data);
        cluster.Restore(3, backup);
        cluster.Tick(40);
        Assert.Equal(["a"], cluster[3].Data);
        Assert.Equal(default, cluster[3].Raft.RepairsUpTo);
    }

    /// <summary>
    /// A copy from when the member was alone decides alone again, while its cluster goes on. Its entries must not count as those of the
    /// cluster when the leader reaches it.
    /// </summary>
    [Theory]
    [InlineData(0, StepResult.Ok)]
    [InlineData(1, StepResult.Forked)]
    public void AMemberThatWentOnAloneDoesNotFollowTheLeaderOfItsOldCluster(ulong later, StepResult expected)
    {
        var cluster = new TestCluster(1);
        cluster.Elect(1);
        cluster.Propose(1, "a");
        var raft = cluster[1].Raft;
        var (last, term) = (raft.LastIndex, raft.HardState.Term);
        Assert.Equal(last, raft.HardState.Commit);
        var message = new Message
        {
            Type = MessageType.MsgApp,
            From = new(2),
            To = new(1),
            Term = new(term.Value + 5),
            Index = last.Previous,
            LogTerm = term,
            Entries = new Entry[] { new(new(term.Value + later), last, EntryType.Normal, default) },
            Commit = last,
        };
        Assert.Equal(expected, raft.Step(message));
    }

    /// <summary>The copy has forgotten its vote for member 1, and elects the member that never heard of that term.</summary>
    [Theory]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void AnOlderCopyDoesNotLetTwoMembersWinOneTerm(ulong winner)
    {
        var cluster = new TestCluster(3, static config => config with { AsksAfterRestart = true, SkipsTerms = true });
        cluster.Elect(2);
        var backup = cluster.BackUp(3);
        cluster.Cut(2);
        cluster[3].Raft.ForgetLeader();
        cluster.Elect(1);
        cluster.Propose(1, "precious");
        cluster.Tick(30, only: 2);
        cluster.Restore(3, backup);
        cluster.Cut(3);
        cluster.Tick(30, only: 3);
        cluster.Cut(1);
        cluster.Elect(winner);
        Assert.True(cluster[winner].Raft.HardState.Term > cluster[1].Raft.HardState.Term);

        cluster[1].Compact();
        cluster.Heal();
        cluster[winner]
            .Raft.Step(
                new()
                {
                    Type = MessageType.MsgHeartbeatResp,
                    From = new(1),
                    To = new(winner),
                    Term = cluster[winner].Raft.HardState.Term,
                }
            );
        cluster.Collect();
        Assert.Equal(StepResult.Forked, cluster[1].Raft.Step(cluster.Take(static message => message.To.Value == 1)[0]));
        Assert.Equal(["precious"], cluster[1].Data);
    }
}
