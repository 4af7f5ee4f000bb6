using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Tests;

/// <summary>What a leader sends after each answer of a follower that has acknowledged index 4 of 8.</summary>
public sealed class FlowControlTests
{
    private readonly TestCluster _cluster = new(3);

    public FlowControlTests()
    {
        _cluster.Elect(1);
        for (var index = 3; index <= 8; index++)
        {
            _cluster.Cut(index > 4 ? [2] : []);
            _cluster.Propose(1, "x");
        }
    }

    private RawNode Leader => _cluster[1].Raft;

    private Progress Follower => Leader.Core.Tracker.Find(new(2))!;

    /// <summary>
    /// An expected append is written "A+B!C": A is its previous index, and B its number of entries. C is the last index that the follower
    /// once acknowledged and may have lost, or 0.
    /// </summary>
    [Theory]
    [InlineData("reject4", "")]
    [InlineData("reject6", "4+4!0")]
    [InlineData("reject6 reject6", "")]
    [InlineData("reject6 reject4", "")]
    [InlineData("reject6 propose", "")]
    [InlineData("reject6 beat", "4+4!0")]
    [InlineData("reject6 ack8 propose propose", "9+1!0")]
    [InlineData("unreachable reject3", "")]
    [InlineData("unreachable reject4", "4+0!4")]
    [InlineData("unreachable reject4 reject4", "")]
    [InlineData("unreachable ack4", "4+4!0")]
    [InlineData("unsure4", "4+4!0")]
    [InlineData("unsure4 unsure4", "")]
    [InlineData("lost3", "3+5!4")]
    [InlineData("lost3 lost2", "2+6!4")]
    [InlineData("lost6", "6+2!0")]
    [InlineData("lost3 ack4", "4+4!0")]
    [InlineData("compact reject6", "snapshot")]
    [InlineData("compact lost3 lost3", "")]
    [InlineData("compact reject6 lost3", "snapshot")]
    [InlineData("compact reject6 beat", "")]
    [InlineData("compact reject6 ack6 propose", "")]
    [InlineData("compact reject6 ack8 propose", "8+1!0")]
    [InlineData("compact reject6 sent propose", "")]
    [InlineData("compact reject6 sent beat", "8+0!0")]
    [InlineData("compact reject6 failed propose", "")]
    [InlineData("compact reject6 failed beat", "snapshot")]
    public void TheLastEventCausesExactlyTheseMessages(string events, string expected)
    {
        List<Message> sent = [];
        foreach (var one in events.Split(' '))
        {
            Handle(one);
            _cluster.Collect();
            sent = _cluster.Take(message => message.To == Follower.Id);
        }

        Assert.Equal(
            expected,
            string.Join(' ', sent.Select(one => one.Snapshot is null ? $"{one.Index}+{one.Entries.Length}!{one.RejectHint}" : "snapshot"))
        );
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(8, 4)]
    public void ACommitIndexCountsAsSentOnlyUpToTheNextProbe(ulong sent, ulong kept)
    {
        Action<Progress>[] setbacks =
        [
            member => member.MaybeDecreaseTo(new(6), new(4)),
            member => member.BecomeProbe(),
            member => member.MaybeDecreaseTo(new(4), new(4)),
            member => member.Regress(new(4), new(5)),
        ];
        foreach (var setback in setbacks)
        {
            Follower.SentCommitIndex(new(sent));
            setback(Follower);
            Assert.Equal((kept, 5UL), (Follower.SentCommit.Value, Follower.Next.Value));
        }
    }

    [Fact]
    public void ReadsBeyondTheLimitAreDropped()
    {
        for (var number = 0UL; number <= Limits.PendingReadsMax; number++)
        {
            Leader.ReadIndex(number);
        }

        _cluster.Settle();
        Assert.Equal(Limits.PendingReadsMax, _cluster[1].Reads.Count);
    }

    private void Handle(string name)
    {
        var index = new LogIndex(char.IsDigit(name[^1]) ? (ulong)(name[^1] - '0') : 0);
        var answer = new Message
        {
            Type = MessageType.MsgAppResp,
            From = Follower.Id,
            Term = Leader.HardState.Term,
            Index = index,
        };
        var rejection = answer with { Reject = true, RejectHint = index, LogTerm = answer.Term };
        Action action = (index == LogIndex.Zero ? name : name[..^1]) switch
        {
            "ack" => () => Leader.Step(answer),
            "reject" => () => Leader.Step(rejection),
            "lost" => () => Leader.Step(rejection with { Context = Message.LostEntries }),
            "unsure" => () => Leader.Step(rejection with { Context = Message.Unsure }),
            "beat" => () => Leader.Step(answer with { Type = MessageType.MsgHeartbeatResp }),
            "propose" => () => Leader.Propose(new byte[1]),
            "unreachable" => () => Leader.ReportUnreachable(Follower.Id),
            "sent" or "failed" => () => Leader.ReportSnapshot(Follower.Id, name == "failed"),
            "compact" => _cluster[1].Compact,
            _ => throw new ArgumentOutOfRangeException(nameof(name)),
        };
        action();
    }
}
