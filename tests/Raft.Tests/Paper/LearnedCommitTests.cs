using Wetware.Core;

namespace Wetware.Raft.Tests.Paper;

public sealed class LearnedCommitTests
{
    [Fact]
    public void OnlyTheSameEntryIsCommittedAndOnlyWithoutALeader()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        cluster.Passes = static message => message.Type != MessageType.MsgAppResp;
        cluster.Propose(1, "a");
        var raft = cluster[2].Raft;
        var (last, before) = (raft.LastIndex, raft.HardState);
        Assert.False(raft.LearnCommitted(last, before.Term));
        raft.ForgetLeader();
        Assert.False(raft.LearnCommitted(last, new Term(2)));
        Assert.False(raft.LearnCommitted(last.Next, before.Term));
        Assert.True(raft.LearnCommitted(last, before.Term));
        Assert.Equal(before with { Commit = last }, raft.HardState);
    }
}
