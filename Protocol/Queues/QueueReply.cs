namespace Wetware.Protocol.Queues;

/// <summary>The reply to a command.</summary>
internal sealed record QueueReply
{
    /// <summary>
    /// The value of <see cref="Failed"/> that means <see cref="NeedsIdleConsumer"/>. The field is reused because the size of replies is
    /// part of the first release's replicated format, and cannot change.
    /// </summary>
    internal const int NeedsIdleMark = 2;

    /// <summary>The status.</summary>
    public QueueStatus Status { get; init; }

    /// <summary>The index of the operation that made a transaction fail.</summary>
    public int Failed { get; init; }

    /// <summary>The replicated clock after the command, in Unix milliseconds.</summary>
    public ulong Clock { get; init; }

    /// <summary>The command session (by which the cluster recognizes retries) that was opened; otherwise 0.</summary>
    public ulong Session { get; init; }

    /// <summary>The queue that was created or found.</summary>
    public QueueId Queue { get; init; }

    /// <summary>The results of the operations of a transaction.</summary>
    public IReadOnlyList<OperationResult> Outcomes { get; init; } = [];

    /// <summary>The leased messages.</summary>
    public IReadOnlyList<LeasedMessage> Messages { get; init; } = [];

    /// <summary>The number of messages that Purge or Discard removed.</summary>
    public int Purged { get; init; }

    /// <summary>
    /// For a lease: whether it got nothing, because the next message must be leased alone, and the consumer holds other leases.
    /// </summary>
    internal bool NeedsIdleConsumer => Status == QueueStatus.Ok && Failed == NeedsIdleMark;

    /// <summary>For each leased message that is not in <see cref="Messages"/> because it is damaged, the error that names it.</summary>
    internal IReadOnlyList<Core.WetwareException> Damaged { get; init; } = [];

    /// <summary>
    /// For a transaction that spans several shards: the transaction as it was routed, with each queue's group. Null if all queues were in
    /// one group.
    /// </summary>
    internal QueueCommand? Across { get; init; }

    /// <summary>With <see cref="QueueStatus.Repeated"/>, the stored result for the idempotency key; empty if there is none.</summary>
    internal ReadOnlyMemory<byte> Record { get; init; }

    /// <summary>Whether it is the reply to an earlier command with the same idempotency key.</summary>
    internal bool IsReplayed { get; init; }

    /// <summary>In a replayed reply, the data that the sender of the first command stored with the idempotency key.</summary>
    internal ReadOnlyMemory<byte> Note { get; init; }

    /// <summary>For a batch: whether one of its commands was refused. The operations of such a command have the outcome Absent.</summary>
    internal bool HasRefusals { get; init; }
}
