using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Fuzz.Raft.Members.Model;

/// <summary>A message with plain numbers, which owns its entries.</summary>
internal sealed record Packet(MessageType Type, ulong Index = 0, ulong LogTerm = 0)
{
    public NodeId From { get; init; }

    public NodeId To { get; init; }

    public ulong Term { get; init; }

    public ulong Commit { get; init; }

    public ulong Hint { get; init; }

    public ulong Context { get; init; }

    public bool Reject { get; init; }

    public Entry[] Entries { get; init; } = [];

    public Snapshot? Snapshot { get; init; }

    /// <summary>Whether it may be sent only once its sender's state is durable.</summary>
    public bool IsPromise => Type is MessageType.MsgAppResp or MessageType.MsgVoteResp or MessageType.MsgPreVoteResp;

    public static Packet Of(Message message) =>
        new(message.Type, message.Index.Value, message.LogTerm.Value)
        {
            From = message.From,
            To = message.To,
            Term = message.Term.Value,
            Commit = message.Commit.Value,
            // The stamp of a forwarded proposal is random. RecipeTests checks its effect.
            Hint = message.Type == MessageType.MsgProp ? 0 : message.RejectHint.Value,
            Context = message.Type == MessageType.MsgProp ? 0 : message.Context,
            Reject = message.Reject,
            Entries = message.Entries.ToArray(),
            Snapshot = message.Snapshot,
        };

    public Message ToMessage() =>
        new()
        {
            Type = Type,
            Index = new(Index),
            LogTerm = new(LogTerm),
            From = From,
            To = To,
            Term = new(Term),
            Commit = new(Commit),
            RejectHint = new(Hint),
            Context = Context,
            Reject = Reject,
            Entries = Entries,
            Snapshot = Snapshot,
        };

    public bool IsSame(Packet other) =>
        this with { Entries = other.Entries, Snapshot = other.Snapshot } == other
        && Entries.SequenceEqual(other.Entries)
        && (Snapshot?.Metadata, Snapshot?.Data.Length) == (other.Snapshot?.Metadata, other.Snapshot?.Data.Length);
}
