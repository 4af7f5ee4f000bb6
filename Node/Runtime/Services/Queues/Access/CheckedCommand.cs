using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>A queue command that has passed the check of a session's rights.</summary>
/// <param name="Bytes">The command.</param>
internal readonly record struct CheckedCommand(ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Whether it creates something, and the session's account is not yet written into it.</summary>
    public bool LacksAccount { get; init; }

    /// <summary>Whether it is a lease or a batch with one, whose reply can be large.</summary>
    public bool IsLease { get; init; }

    /// <summary>The name of the queue that the command opens or creates; null for other commands.</summary>
    public string? Opened { get; init; }

    /// <summary>The name of the opened queue's dead-letter queue; empty if it has none.</summary>
    public string DeadLetters { get; init; } = "";

    /// <summary>The queue that the command deletes; null for other commands.</summary>
    public QueueId? Deleted { get; init; }

    /// <summary>The queues of other groups to which it publishes; null unless it is a transaction across groups.</summary>
    public IReadOnlyCollection<QueueId>? Targets { get; init; }

    /// <summary>The idempotency key with which it is proposed; null for none.</summary>
    public Idempotency? Idempotency { get; init; }

    /// <summary>Whether it moves dead letters back. That needs the right to consume them, but its sender is no consumer.</summary>
    public bool IsRedrive { get; init; }
}
