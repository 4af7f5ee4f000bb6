using Wetware.Core;

namespace Wetware.Raft.Tests;

public sealed class MessageCheckTests
{
    private static readonly Message s_append = new()
    {
        Type = MessageType.MsgApp,
        From = new(2),
        To = new(1),
        Term = new(3),
        Index = new(1),
        LogTerm = new(1),
    };

    [Fact]
    public void EachFlawAloneGetsAMessageRefused()
    {
        var (raft, beyond) = (new TestCluster(3)[1].Raft, Limits.NumberMax + 1);
        var proposal = new Message { Type = MessageType.MsgProp, From = new(2) };
        Message[] flawed =
        [
            s_append with
            {
                From = NodeId.None,
            },
            s_append with
            {
                From = new(1),
            },
            s_append with
            {
                Type = MessageType.MsgForgetLeader + 1,
            },
            s_append with
            {
                Term = default,
                LogTerm = default,
            },
            s_append with
            {
                Term = new(beyond),
            },
            s_append with
            {
                Index = new(beyond),
            },
            s_append with
            {
                Commit = new(beyond),
            },
            s_append with
            {
                RejectHint = new(beyond),
            },
            s_append with
            {
                Type = MessageType.MsgVote,
                LogTerm = new(4),
            },
            s_append with
            {
                Entries = One(3, 3),
            },
            s_append with
            {
                Entries = One(0, 2),
            },
            s_append with
            {
                Entries = One(4, 2),
            },
            s_append with
            {
                Entries = One(3, 2, EntryType.Refused + 1),
            },
            proposal,
            proposal with
            {
                Entries = One(0, 0, EntryType.Refused),
            },
            proposal with
            {
                Entries = One(0, 0),
                Term = new(1),
            },
            SnapshotAt(0, 1),
            SnapshotAt(beyond, 1),
            SnapshotAt(5, 0),
            SnapshotAt(5, 4),
        ];
        Assert.All(flawed, message => Assert.Equal(StepResult.Malformed, raft.Step(message)));
        Assert.Equal(StepResult.LocalMessage, raft.Step(s_append with { From = LocalNodes.AppendThread }));
        Assert.Equal(StepResult.PeerNotFound, raft.Step(s_append with { Type = MessageType.MsgAppResp, From = new(9) }));
        Assert.Equal(StepResult.ProposalDropped, raft.Step(proposal with { Entries = One(0, 0, EntryType.ConfChangeV2) }));
        Assert.False(raft.HasReady);
        Assert.Equal(StepResult.Ok, raft.Step(s_append with { Entries = One(3, 2, EntryType.Refused), Commit = new(Limits.NumberMax) }));
        Assert.Equal(StepResult.Ok, raft.Step(SnapshotAt(Limits.NumberMax, 3)));
    }

    [Fact]
    public void EveryNumberCanBeAtItsLimit()
    {
        var (index, term) = (new LogIndex(Limits.NumberMax), new Term(Limits.NumberMax));
        var append = s_append with { Term = term, LogTerm = term, Index = index, Commit = index, RejectHint = index };
        Assert.Equal(StepResult.Ok, new TestCluster(3)[1].Raft.Step(append));
    }

    [Theory]
    [InlineData(Limits.MembersMax, 5)]
    [InlineData(Limits.MembersMax + 1, 1)]
    public void ASnapshotWithTooManyMembersIsIgnored(int members, ulong last)
    {
        var raft = new TestCluster(3)[1].Raft;
        var voters = ConfState.OfVoters([.. Enumerable.Range(1, members).Select(id => new NodeId((ulong)id))]);
        raft.Step(s_append with { Type = MessageType.MsgSnap, Snapshot = new(new(new(5), new(3), voters), default) });
        Assert.Equal(last, raft.LastIndex.Value);
    }

    private static Entry[] One(ulong term, ulong index, EntryType type = EntryType.Normal) => [new(new(term), new(index), type, default)];

    private static Message SnapshotAt(ulong index, ulong term) =>
        s_append with
        {
            Type = MessageType.MsgSnap,
            Snapshot = new(new(new(index), new(term), ConfState.OfVoters(new NodeId(1))), default),
        };
}
