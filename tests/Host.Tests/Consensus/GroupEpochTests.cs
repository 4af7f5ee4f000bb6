using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The replicas from before and after a group's recovery never overwrite each other's logs.</summary>
public sealed class GroupEpochTests
{
    /// <summary>The epoch of a log is -1 if it is empty.</summary>
    [Theory]
    [InlineData(1, 1, 1, false)]
    [InlineData(0, 1, 1, true)]
    [InlineData(2, 1, 1, true)]
    [InlineData(2, 1, -1, false)]
    [InlineData(1, 1, -1, false)]
    [InlineData(0, 1, -1, true)]
    [InlineData(0, 1, 0, true)]
    public void A_message_is_ignored_if_its_epoch_is_older_or_is_not_that_of_the_log(int sent, int own, int log, bool isIgnored)
    {
        var last = log < 0 ? LogIndex.Zero : new(GroupEpoch.Start(log) + 7);
        Assert.Equal(isIgnored, GroupEpoch.Separates(new(GroupEpoch.Start(sent) + 3), new(GroupEpoch.Start(own) + 5), last));
        Assert.False(GroupEpoch.Separates(Term.Zero, new(GroupEpoch.Start(own)), last));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_replica_follows_a_later_leader_only_within_its_epoch(int epoch)
    {
        var lab = MemberLab.Founded(3, isPlaced: true);
        lab.Elect(0);
        lab.Replicate();
        var (before, sent) = (lab[2].Raft.HardState.Term, new Term(GroupEpoch.Start(epoch) + 50));
        var heartbeat = new Message
        {
            Type = MessageType.MsgHeartbeat,
            From = lab[1].Id,
            To = lab[2].Id,
            Term = sent,
        };
        lab[2].Turn([RaftEvent.Of(new(1), heartbeat)], isTick: false);
        Assert.Equal(epoch == 0 ? sent : before, lab[2].Raft.HardState.Term);
    }
}
