using System.Collections.Immutable;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Raft;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Converts messages between the Raft core and the wire format. This class checks the format of received messages; the core checks their
/// meaning.
/// </summary>
internal static class MessageCodec
{
    public static void Write(StructListBuilder<Wire.Message.Builder> wire, MessageBatch batch)
    {
        var i = 0;
        foreach (ref readonly var message in batch.Messages)
        {
            Write(wire[i++], message.Group, ((Envelope)message.Subject!).Message);
        }
    }

    public static void Write(Wire.Message.Builder wire, GroupId group, in Message message)
    {
        wire.Type = (byte)message.Type;
        wire.Group = group.Value;
        wire.To = message.To.Value;
        wire.From = message.From.Value;
        wire.Term = message.Term.Value;
        wire.LogTerm = message.LogTerm.Value;
        wire.Index = message.Index.Value;
        wire.Commit = message.Commit.Value;
        wire.Reject = message.Reject;
        wire.RejectHint = message.RejectHint.Value;
        wire.Context = message.Context;
        wire.Time = message.Time;
        wire.Trouble = message.Trouble;
        wire.Hints = message.Hints;
        if (message.Entries.Length > 0)
        {
            var entries = wire.InitEntries(message.Entries.Length);
            var i = 0;
            foreach (ref readonly var entry in message.Entries.Span)
            {
                Write(entries[i++], entry);
            }
        }

        if (message.Snapshot is { } snapshot)
        {
            Write(wire.InitSnapshot(), snapshot.Metadata);
        }
    }

    /// <summary>Reads a message into memory that is not reused.</summary>
    public static Message Read(Wire.Message.Reader wire)
    {
        var envelope = ReadEntries(wire, ReadHead(wire));
        envelope.CopyPayloads();
        return envelope.Message;
    }

    /// <summary>Reads a message without its entries. A snapshot contains only its metadata, because the data is sent separately.</summary>
    public static Message ReadHead(Wire.Message.Reader wire) =>
        new()
        {
            Type = (MessageType)wire.Type,
            To = new NodeId(wire.To),
            From = new NodeId(wire.From),
            Term = new Term(wire.Term),
            LogTerm = new Term(wire.LogTerm),
            Index = new LogIndex(wire.Index),
            Commit = new LogIndex(wire.Commit),
            Reject = wire.Reject,
            RejectHint = new LogIndex(wire.RejectHint),
            Context = wire.Context,
            Time = wire.Time,
            Trouble = wire.Trouble,
            Hints = wire.Hints,
            Snapshot = wire.HasSnapshot ? new Snapshot(Read(wire.Snapshot), default) : null,
        };

    /// <summary>
    /// Reads the entries of a message into an envelope. Their payloads still point into the request's buffer, until
    /// <see cref="KeepPayloads"/>.
    /// </summary>
    public static Envelope ReadEntries(Wire.Message.Reader wire, in Message message)
    {
        var entries = wire.Entries;
        var envelope = Envelope.Rent(message, entries.Count);
        for (var i = 0; i < entries.Count; i++)
        {
            var read = entries[i];
            var entry = new Entry(new Term(read.Term), new LogIndex(read.Index), (EntryType)read.Type, read.Data.DangerousGetMemory());
            envelope.Entries[i] = EntryMemory.IsReused(entry) ? entry : entry with { Data = LargeArrays.Copy(entry.Data.Span) };
        }

        return envelope;
    }

    /// <summary>
    /// Makes the payloads of received messages outlive their request, which must not be read afterwards. If they are large and all belong
    /// to one message, its envelope takes over the receive buffer. Otherwise, they are copied.
    /// </summary>
    public static void KeepPayloads(ReadOnlySpan<RaftEvent> received, CallContext request)
    {
        var allBytes = 0;
        foreach (ref readonly var happened in received)
        {
            allBytes += ((Envelope)happened.Subject!).CountReusedBytes();
        }

        foreach (ref readonly var happened in received)
        {
            var envelope = (Envelope)happened.Subject!;
            if (
                allBytes >= Envelope.SharedBytesMin
                && envelope.CountReusedBytes() == allBytes
                && request.TryTakeParamsArray(allBytes) is { } array
            )
            {
                envelope.AdoptPayloads(array);
            }
            else
            {
                envelope.CopyPayloads();
            }
        }
    }

    private static SnapshotMetadata Read(Wire.SnapshotMetadata.Reader wire) =>
        new(
            new LogIndex(wire.Index),
            new Term(wire.Term),
            new ConfState
            {
                Voters = NodeList.Read(wire.Voters),
                VotersOutgoing = NodeList.Read(wire.VotersOutgoing),
                Learners = NodeList.Read(wire.Learners),
                LearnersNext = NodeList.Read(wire.LearnersNext),
                AutoLeave = wire.AutoLeave,
            }
        );

    public static void Write(ScalarListBuilder<ulong> wire, ImmutableArray<NodeId> nodes)
    {
        for (var i = 0; i < nodes.Length; i++)
        {
            wire[i] = nodes[i].Value;
        }
    }

    private static void Write(Wire.Entry.Builder wire, in Entry entry)
    {
        wire.Term = entry.Term.Value;
        wire.Index = entry.Index.Value;
        wire.Type = (byte)entry.Type;
        wire.SetData(entry.Data.Span);
    }

    private static void Write(Wire.SnapshotMetadata.Builder wire, in SnapshotMetadata metadata)
    {
        wire.Index = metadata.Index.Value;
        wire.Term = metadata.Term.Value;
        wire.AutoLeave = metadata.ConfState.AutoLeave;
        Write(wire.InitVoters(metadata.ConfState.Voters.Length), metadata.ConfState.Voters);
        Write(wire.InitVotersOutgoing(metadata.ConfState.VotersOutgoing.Length), metadata.ConfState.VotersOutgoing);
        Write(wire.InitLearners(metadata.ConfState.Learners.Length), metadata.ConfState.Learners);
        Write(wire.InitLearnersNext(metadata.ConfState.LearnersNext.Length), metadata.ConfState.LearnersNext);
    }
}
