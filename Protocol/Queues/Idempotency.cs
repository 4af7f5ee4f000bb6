namespace Wetware.Protocol.Queues;

/// <summary>The idempotency key of a command. See <c>Idempotent</c> in <c>queue.capnp</c> for the fields.</summary>
internal sealed record Idempotency(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Request)
{
    public const int HashBytes = 16;

    /// <summary>
    /// The longest lifetime of an idempotency record (the stored reply), which equals the maximum duration of a lease. A command with a
    /// longer lifetime is malformed.
    /// </summary>
    public static TimeSpan LifetimeMax => TimeSpan.FromDays(1);

    public ReadOnlyMemory<byte> Note { get; init; }

    /// <summary>Whether the note is a <see cref="RequestSummary"/>. Not sent.</summary>
    public bool HasSummary { get; init; }

    public TimeSpan Lifetime { get; init; } = IdempotencyRules.DefaultLifetime;

    public ulong Replaces { get; init; }

    public IReadOnlyList<int> Provisional { get; init; } = [];

    public uint Queue { get; init; }

    /// <summary>Whether the key is known to have a record. Only a command outside a batch gets that in its reply. Not sent.</summary>
    public bool HasRecord { get; init; }

    /// <summary>
    /// Whether a batch can carry the key. It has only the hashes, a summary and the lifetime, and its node does not search the groups that
    /// a queue was in before splits. A queue of group 1 has been in no other.
    /// </summary>
    public bool FitsBatch(Core.GroupId group) =>
        this is { Key.Length: HashBytes, Replaces: 0, Provisional.Count: 0, HasRecord: false }
        && (Note.IsEmpty || HasSummary)
        && (Queue == 0 || group.Value <= 1);

    /// <summary>
    /// The maximum size of a note, the caller's data that is stored with the record. It has room for the summary of a queue, or below
    /// cluster level 6 only for the entry of a lock holder. A command with a larger note is malformed.
    /// </summary>
    public static int NoteBytesMax(int level) => level >= FeatureLevel.IdempotentAdministration ? 16 << 10 : 2 << 10;

    /// <summary>
    /// Whether a kind of command can have an idempotency key at a cluster level.
    /// </summary>
    public static bool Supports(CommandKind kind, int level) =>
        kind switch
        {
            CommandKind.Transact or CommandKind.Lease => true,
            CommandKind.Pause => level >= FeatureLevel.Pauses,
            CommandKind.CreateQueue
            or CommandKind.UpdateQueue
            or CommandKind.DeleteQueue
            or CommandKind.Purge
            or CommandKind.Discard
            or CommandKind.Redrive => level >= FeatureLevel.IdempotentAdministration,
            _ => false,
        };

    /// <summary>
    /// Whether a reply is stored under the idempotency key, to be replayed for repeats. Otherwise a repeat is executed again, as after a
    /// full queue or an empty lease.
    /// </summary>
    public bool IsFinal(CommandKind kind, QueueReply reply, int level) =>
        (reply.Status, kind) switch
        {
            (QueueStatus.Ok, CommandKind.Lease) => reply.Messages.Count > 0,
            (QueueStatus.Ok, CommandKind.Transact) when reply.Outcomes.Count == 0 => level >= FeatureLevel.IdempotentAdministration,
            (QueueStatus.Ok, CommandKind.Transact) => reply.Outcomes.Any(HadRoom),
            (QueueStatus.Ok, _) => reply.Outcomes.All(HadRoom),
            (QueueStatus.KeyChanged or QueueStatus.OffsetDiffers, _) => !Provisional.Contains(reply.Failed),
            _ => false,
        };

    private static bool HadRoom(OperationResult result) => result.Outcome != OperationOutcome.LimitReached;
}
