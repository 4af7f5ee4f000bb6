using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>An event for the Raft loop.</summary>
/// <param name="Kind">The kind. It determines which other fields are used.</param>
/// <param name="Group">The group of the event.</param>
internal readonly record struct RaftEvent(RaftEventKind Kind, GroupId Group)
{
    /// <summary>
    /// The member that the event is about, for <c>Down</c>, <see cref="RaftEventKind.Carried"/>, <see cref="RaftEventKind.Unreachable"/>
    /// and <see cref="RaftEventKind.SnapshotSent"/>.
    /// </summary>
    public NodeId Node { get; init; }

    /// <summary>
    /// Whether the transmission failed, for <see cref="RaftEventKind.Carried"/> and <see cref="RaftEventKind.SnapshotSent"/>.
    /// </summary>
    public bool HasFailed { get; init; }

    /// <summary>The object that the event carries. <see cref="RaftEventKind"/> gives its type for each kind.</summary>
    public object? Subject { get; init; }

    /// <summary>Creates an event with a copy of a message from another member.</summary>
    public static RaftEvent Of(GroupId group, in Message message, EntryMemory? memory = null) =>
        new(RaftEventKind.Message, group) { Subject = Envelope.Of(message, memory) };
}
