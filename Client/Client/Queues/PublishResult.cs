using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The result of publishing a message. To cancel the message later, store all its properties, for example as JSON.</summary>
/// <remarks>Two results are equal if their outcomes and offsets are.</remarks>
/// <param name="Outcome">Whether the queue accepted it.</param>
/// <param name="Offset">Its offset in the queue, from 0; 0 unless the outcome is <c>Accepted</c>.</param>
public readonly record struct PublishResult(PublishOutcome Outcome, ulong Offset)
{
    /// <summary>Whether the queue accepted the message, or the message is on its way to it.</summary>
    public bool IsAccepted => Outcome is PublishOutcome.Accepted or PublishOutcome.Forwarded;

    /// <summary>
    /// Identifies the queue or partition, also after a split or a restore, but not one that is created again with its name. It is 0 unless
    /// the outcome is <c>Accepted</c>.
    /// </summary>
    public ulong QueueIdentity { get; init; }

    /// <summary>
    /// The cluster's clock at the publish, in milliseconds. It tells the message from one that gets the same offset after a restore. It is
    /// 0 unless the outcome is <c>Accepted</c>.
    /// </summary>
    public ulong Clock { get; init; }

    internal QueueId Queue => new((uint)QueueIdentity) { Group = new(QueueIdentity >> 32) };

    /// <summary>Compares the outcomes and the offsets.</summary>
    public bool Equals(PublishResult other) => Outcome == other.Outcome && Offset == other.Offset;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Outcome, Offset);

    internal static PublishResult Of(OperationResult result, QueueId queue, ulong clock) =>
        result.Outcome switch
        {
            OperationOutcome.Done => new(PublishOutcome.Accepted, result.Offset)
            {
                QueueIdentity = (queue.Group.Value << 32) | queue.Value,
                Clock = clock,
            },
            OperationOutcome.Duplicate => new(PublishOutcome.Duplicate, result.Offset),
            _ => new(PublishOutcome.LimitReached, result.Offset),
        };
}
