using Wetware.Client;
using Wetware.Protocol.Queues;
using Wolverine;

namespace Wetware.Wolverine;

/// <summary>The payload and publish options of a message, independent of the queue that it is sent to.</summary>
internal readonly record struct OutgoingMessage(ReadOnlyMemory<byte> Payload, PublishOptions Options)
{
    /// <summary>
    /// Whether the message must not be dropped as a duplicate, although its id was seen before: a retry, a dead letter, or a scheduled
    /// message that is due.
    /// </summary>
    public bool IsRepeat { get; init; }

    /// <summary>Where and why it has failed, if it is a dead letter.</summary>
    public DeadLetter? Letter { get; init; }

    /// <summary>
    /// Chooses the partition for the message, and returns it with the options for publishing there. A queue with deduplication requires a
    /// deduplication key, and any other queue rejects such a key.
    /// </summary>
    public (MessageQueue Partition, PublishOptions Options) For(PartitionedQueue queue)
    {
        var options = queue.Partitions[0].Options.Dedupe ? Options with { Key = PublishOptions.Keyed(DedupeKey()).Key } : Options;
        return (queue.Choose(options), options);
    }

    public QueueTransaction AddTo(QueueTransaction transaction, PartitionedQueue queue)
    {
        var (partition, options) = For(queue);
        return transaction.Publish(partition, Payload, options);
    }

    /// <summary>Commits a transaction with this message. A dead letter gets its record, if the cluster can keep one.</summary>
    public async ValueTask CommitAsync(QueueTransaction transaction, PartitionedQueue queue)
    {
        var (partition, options) = For(queue);
        transaction.Publish(partition, Payload, options);
        if (
            Letter is { } letter
            && await DeadLetterCheck.CanMarkAsync(partition, letter.Queue, CancellationToken.None).ConfigureAwait(false)
        )
        {
            transaction.MarkDead(partition, letter);
        }

        await transaction.CommitAsync().ConfigureAwait(false);
    }

    private string DedupeKey() =>
        IsRepeat
            ? Guid.NewGuid().ToString()
            : Options.Headers!.GetValueOrDefault(EnvelopeConstants.DeduplicationIdKey) ?? Options.Headers![EnvelopeConstants.IdKey];
}
