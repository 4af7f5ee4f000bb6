using Wetware.Capnp;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Tests.Consensus;

public sealed class MessageCodecTests
{
    [Fact]
    public void Each_field_of_a_message_arrives()
    {
        var members = new ConfState
        {
            Voters = [new(1), new(2)],
            VotersOutgoing = [new(3)],
            Learners = [new(4)],
            LearnersNext = [new(3)],
            AutoLeave = true,
        };
        var sent = new Message
        {
            Type = MessageType.MsgSnap,
            To = new(2),
            From = new(3),
            Term = new(4),
            LogTerm = new(5),
            Index = new(6),
            Commit = new(7),
            Reject = true,
            RejectHint = new(8),
            Context = 9,
            Time = 10,
            Trouble = 1,
            Hints = 12,
            Entries = (Entry[])
                [new(new(13), new(14), EntryType.ConfChangeV2, (byte[])[15]), new(new(16), new(17), EntryType.Normal, (byte[])[18, 19])],
            Snapshot = new(new(new(20), new(21), members), default),
        };
        using var builder = new MessageBuilder();
        var wire = builder.InitRoot<Wire.Message.Builder>();
        MessageCodec.Write(wire, new(22), sent);
        Assert.Equal(22UL, wire.Group);
        Assert.Equal(Describe(sent), Describe(MessageCodec.Read(wire.AsReader())));
    }

    private static string Describe(Message m)
    {
        var (snapshot, members) = (m.Snapshot!.Metadata, m.Snapshot.Metadata.ConfState);
        var entries = m.Entries.ToArray().Select(static one => (one.Term, one.Index, one.Type, Convert.ToHexString(one.Data.Span)));
        var lists = new[] { members.Voters, members.VotersOutgoing, members.Learners, members.LearnersNext }.Select(static one =>
            string.Join(',', one)
        );
        return $"{(m.Type, m.To, m.From, m.Term, m.LogTerm, m.Index, m.Commit, m.Reject, m.RejectHint, m.Context, m.Time, m.Trouble, m.Hints)} "
            + $"{string.Join(' ', entries)} {(snapshot.Index, snapshot.Term, members.AutoLeave)} {string.Join('/', lists)}";
    }
}
