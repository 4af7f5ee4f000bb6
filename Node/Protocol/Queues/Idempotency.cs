namespace Wetware.Protocol.Queues;

/// <summary>The idempotency key of a command. See <c>Idempotent</c> in <c>queue.capnp</c> for the fields.</summary>
internal sealed record Idempotency(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Request)
{
    public const int HashBytes = 16;

    /// <summary>As long as the longest lease. A command with a longer one is malformed.</summary>
    public static TimeSpan LifetimeMax => TimeSpan.FromDays(1);

    public ReadOnlyMemory<byte> Note { get; init; }

    public TimeSpan Lifetime { get; init; } = IdempotencyRules.DefaultLifetime;

    public ulong Replaces { get; init; }

    public IReadOnlyList<int> Provisional { get; init; } = [];

    public uint Queue { get; init; }

    /// <summary>Room for the summary of a queue, or below level 6 for the ticket of a lock. A command with a larger note is malformed.</summary>
    public static int NoteBytesMax(int level) => level >= FeatureLevel.IdempotentAdministration ? 16 << 10 : 2 << 10;

    /// <summary>Whether a kind of command can have a key.</summary>
    public static bool Supports(CommandKind kind, int level) =>
        kind switch
        {
            CommandKind.Transact or CommandKind.Lease => true,
            CommandKind.CreateQueue
            or CommandKind.UpdateQueue
            or CommandKind.DeleteQueue
            or CommandKind.Purge
            or CommandKind.Discard
            or CommandKind.Redrive => level >= FeatureLevel.IdempotentAdministration,
            _ => false,
        };

    /// <summary>Whether a reply becomes the record. Otherwise a repeat is executed, as after a full queue or an empty lease.</summary>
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
