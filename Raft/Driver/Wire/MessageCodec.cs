using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Wire;

/// <summary>Converts the messages of the Raft core to frames and back. It checks their format; the core checks their meaning.</summary>
/// <param name="memory">Keeps the payloads of received entries.</param>
internal sealed class MessageCodec(EntryMemory memory)
{
    private readonly EntryBuffer _entries = new();

    public static void Write(FieldWriter output, in Message message)
    {
        output.Byte((byte)message.Type).Flag(message.Reject).Number(message.From.Value);
        output.Number(message.Term.Value).Number(message.LogTerm.Value).Number(message.Index.Value);
        output.Number(message.Commit.Value).Number(message.RejectHint.Value).Number(message.Context);
        if (message.Type == MessageType.MsgSnap)
        {
            Write(output, message.Snapshot!);
        }

        foreach (ref readonly var entry in message.Entries.Span)
        {
            output.Number(entry.Term.Value).Byte((byte)entry.Type).Bytes(entry.Data.Span);
        }
    }

    /// <summary>Reads a message, whose list of entries is valid until the next call.</summary>
    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public Message Read(ref FieldReader fields, NodeId to)
    {
        var message = new Message
        {
            To = to,
            Type = (MessageType)fields.Byte(),
            Reject = fields.Flag(),
            From = new(fields.Number()),
            Term = new(fields.Bounded()),
            LogTerm = new(fields.Bounded()),
            Index = new(fields.Bounded()),
            Commit = new(fields.Bounded()),
            RejectHint = new(fields.Bounded()),
            Context = fields.Number(),
        };
        FieldReader.Require(message.Type != MessageType.MsgProp, "a proposal in a message of the core");
        if (message.Type == MessageType.MsgSnap)
        {
            message.Snapshot = ReadSnapshot(ref fields);
        }

        _entries.Clear();
        while (message.Type == MessageType.MsgApp && !fields.IsAtEnd)
        {
            _entries.Add(ReadEntry(ref fields, message.Index.Next + (ulong)_entries.Count));
        }

        fields.RequireEnd();
        message.Entries = _entries.Memory;
        return message;
    }

    private static void Write(FieldWriter output, Snapshot snapshot)
    {
        var (index, term, members) = snapshot.Metadata;
        output.Number(index.Value).Number(term.Value).Bytes(snapshot.Data.Span).Flag(members.AutoLeave);
        foreach (var nodes in (ReadOnlySpan<ImmutableArray<NodeId>>)[members.Voters, members.VotersOutgoing, members.Learners])
        {
            output.Count(nodes.Length);
            foreach (var node in nodes)
            {
                output.Number(node.Value);
            }
        }

        // The driver has no witnesses, and never turns a voter into a learner.
        Invariant.Check(members is { Witnesses.IsEmpty: true, LearnersNext.IsEmpty: true });
    }

    private static Snapshot ReadSnapshot(ref FieldReader fields)
    {
        var (index, term) = (new LogIndex(fields.Bounded()), new Term(fields.Bounded()));
        var data = fields.Bytes().ToArray();
        FieldReader.Require(index > LogIndex.Zero && SnapshotReference.TryDecode(data, out _), "an invalid snapshot");
        var members = new ConfState
        {
            AutoLeave = fields.Flag(),
            Voters = ReadNodes(ref fields),
            VotersOutgoing = ReadNodes(ref fields),
            Learners = ReadNodes(ref fields),
        };
        return new(new(index, term, members), data);
    }

    private static ImmutableArray<NodeId> ReadNodes(ref FieldReader fields)
    {
        var nodes = new NodeId[fields.Count(Limits.MembersMax)];
        for (var i = 0; i < nodes.Length; i++)
        {
            nodes[i] = new(fields.Number());
        }

        return [.. nodes];
    }

    private Entry ReadEntry(ref FieldReader fields, LogIndex index)
    {
        var (term, type) = (new Term(fields.Bounded()), (EntryType)fields.Byte());
        var data = fields.Bytes();
        if (type != EntryType.Normal || data.IsEmpty)
        {
            return new(term, index, type, data.ToArray());
        }

        _ = EntryHeader.Read(data);
        var copy = memory.Take(index, data.Length);
        data.CopyTo(copy.Span);
        return new(term, index, type, copy);
    }
}
