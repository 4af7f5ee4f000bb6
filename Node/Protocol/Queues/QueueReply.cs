using System.ComponentModel;

namespace Wetware.Protocol.Queues;

/// <summary>The reply to a command.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record QueueReply
{
    /// <summary>
    /// The value of <see cref="Failed"/> that means <see cref="NeedsIdleConsumer"/>. The field is reused because level 1 fixes the
    /// size of replies.
    /// </summary>
    internal const int NeedsIdleMark = 2;

    /// <summary>The status.</summary>
    public QueueStatus Status { get; init; }

    /// <summary>The index of the operation because of which a transaction failed.</summary>
    public int Failed { get; init; }

    /// <summary>The replicated clock after the command, in Unix milliseconds.</summary>
    public ulong Clock { get; init; }

    /// <summary>The command session that was opened; otherwise 0.</summary>
    public ulong Session { get; init; }

    /// <summary>The queue that was created or found.</summary>
    public QueueId Queue { get; init; }

    /// <summary>The results of the operations of a transaction.</summary>
    public IReadOnlyList<OperationResult> Outcomes { get; init; } = [];

    /// <summary>The leased messages.</summary>
    public IReadOnlyList<LeasedMessage> Messages { get; init; } = [];

    /// <summary>The number of messages that Purge removed.</summary>
    public int Purged { get; init; }

    /// <summary>For a lease: whether it got nothing, because the consumer is busy and the next message is leased alone.</summary>
    internal bool NeedsIdleConsumer => Status == QueueStatus.Ok && Failed == NeedsIdleMark;

    /// <summary>For each leased message that is not in <see cref="Messages"/> because it is damaged, the error that names it.</summary>
    internal IReadOnlyList<Core.WetwareException> Damaged { get; init; } = [];

    /// <summary>The transaction with the groups in which the client has found its queues; null if all were in one.</summary>
    internal QueueCommand? Across { get; init; }

    /// <summary>With <see cref="QueueStatus.Repeated"/>, the record of the idempotency key; empty if it has none.</summary>
    internal ReadOnlyMemory<byte> Record { get; init; }

    /// <summary>Whether it is the reply to an earlier command with the same idempotency key.</summary>
    internal bool IsReplayed { get; init; }

    /// <summary>The note of that command.</summary>
    internal ReadOnlyMemory<byte> Note { get; init; }
}
