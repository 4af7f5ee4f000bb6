using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>A queue command that has passed the check of a session's rights.</summary>
/// <param name="Bytes">The command, with the account if it creates something.</param>
internal readonly record struct CheckedCommand(ReadOnlyMemory<byte> Bytes)
{
    /// <summary>Whether it is a lease, whose reply can be large.</summary>
    public bool IsLease { get; init; }

    /// <summary>The name of the queue that it opens; null if it does something else.</summary>
    public string? Opened { get; init; }

    /// <summary>The queue for the dead letters of that queue; empty if there is none.</summary>
    public string DeadLetters { get; init; } = "";

    /// <summary>The queue that it deletes; null if it does something else.</summary>
    public QueueId? Deleted { get; init; }

    /// <summary>The queues of other groups to which it publishes; null unless it is a transaction across groups.</summary>
    public IReadOnlyCollection<QueueId>? Targets { get; init; }

    /// <summary>The idempotency key with which it is proposed; null for none.</summary>
    public Idempotency? Idempotency { get; init; }
}
