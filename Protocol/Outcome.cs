using Wetware.Core;

namespace Wetware.Protocol;

/// <summary>The outcome of proposing a command to the Raft log.</summary>
/// <param name="Kind">The kind of outcome.</param>
/// <param name="Index">The index of the committed entry; otherwise zero.</param>
/// <param name="Reply">The reply to the applied command if the entry is committed; otherwise empty. The receiver owns it.</param>
/// <param name="Reason">Why the entry is not known to be committed; otherwise empty.</param>
internal readonly record struct Outcome(OutcomeKind Kind, LogIndex Index, ReadOnlyMemory<byte> Reply, string Reason)
{
    /// <summary>Whether the same proposal can be made again without harm: it was certainly not applied.</summary>
    public bool MayBeRepeated => Kind is OutcomeKind.Dropped or OutcomeKind.Refused;

    /// <summary>Whether it was refused for lack of disk space or memory.</summary>
    internal bool IsFull { get; init; }

    /// <summary>The proposal was committed and applied.</summary>
    public static Outcome Committed(LogIndex index, ReadOnlyMemory<byte> reply) => new(OutcomeKind.Committed, index, reply, "");

    /// <summary>The proposal was not applied and never will be.</summary>
    public static Outcome Dropped(string reason) => new(OutcomeKind.Dropped, default, default, reason);

    /// <summary>The proposal may have been applied, or may be applied later.</summary>
    public static Outcome Unknown(string reason) => new(OutcomeKind.Unknown, default, default, reason);

    /// <summary>The proposal was not applied, and will not be until an operator acts.</summary>
    public static Outcome Refused(string reason) => new(OutcomeKind.Refused, default, default, reason);

    /// <summary>The error for a refusal, the same for queues, keys and machines.</summary>
    internal WetwareException ToRefusal() =>
        new(IsFull ? FailureReason.Exhausted : FailureReason.Storage, Reason, new StorageException(Reason));
}
