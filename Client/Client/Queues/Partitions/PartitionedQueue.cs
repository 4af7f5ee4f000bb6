using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// Several queues under one name. Messages with the same message group or deduplication key go to the same partition, and the consumers
/// divide the partitions among themselves. Each partition is an ordinary queue with all its guarantees. Safe for concurrent use.
/// </summary>
public sealed class PartitionedQueue : IMessageQueue
{
    /// <summary>The maximum number of partitions of a queue. Each counts as one of the cluster's queues.</summary>
    public const int PartitionsMax = 128;

    private readonly KeyClient _keys;
    private readonly StickyPartitioner _partitioner;

    internal PartitionedQueue(KeyClient keys, string name, IReadOnlyList<MessageQueue> partitions)
    {
        Invariant.Check(partitions.Count is > 0 and <= PartitionsMax);
        (_keys, Name, Partitions) = (keys, name, partitions);
        _partitioner = new(
            partitions.Count,
            () => partitions.Any(partition => partition.Group != partitions[0].Group),
            TimeProvider.System
        );
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The partitions. Their number never changes.</summary>
    public IReadOnlyList<MessageQueue> Partitions { get; }

    /// <summary>
    /// Chooses the partition for a message: by its group, key or idempotency key, or else round-robin. Use it to get the queue to which a
    /// transaction publishes.
    /// </summary>
    public MessageQueue Choose(PublishOptions options = default)
    {
        var key = options.Group is { } group ? Encoding.UTF8.GetBytes(group) : options.Key?.ToArray();
        key ??= options.IdempotencyKey is { } request ? Encoding.UTF8.GetBytes(request) : null;
        var number = key is null ? (uint)_partitioner.Next() : BinaryPrimitives.ReadUInt32LittleEndian(SHA256.HashData(key));
        return Partitions[(int)(number % Partitions.Count)];
    }

    /// <summary>Publishes a message to the partition from <see cref="Choose"/>.</summary>
    /// <inheritdoc cref="MessageQueue.PublishAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)"/>
    public ValueTask<PublishResult> PublishAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => Choose(options).PublishAsync(payload, options, cancellationToken);

    /// <inheritdoc cref="MessageQueue.PublishPooledAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)"/>
    public ValueTask<PublishResult> PublishPooledAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => Choose(options).PublishPooledAsync(payload, options, cancellationToken);

    /// <summary>Calls a handler for each message of this consumer's share of the partitions. See <see cref="ConsumeAsync"/>.</summary>
    /// <inheritdoc cref="MessageQueue.ProcessAsync"/>
    public Task ProcessAsync(
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        Partitions is [var only]
            ? only.ProcessAsync(handler, options, cancellationToken)
            : HandlerConsumer.RunAsync(Partitions, this, handler, options ?? HandlerOptions.Default, cancellationToken);

    /// <summary>
    /// Leases the messages of this consumer's share of the partitions, until the token is cancelled. The shares change when a consumer
    /// starts or stops, or was silent for <see cref="ConsumeOptions.Visibility"/>. Leases stay valid when their partition is assigned to
    /// another consumer. A partition without a quorum is retried, as long as another partition of this consumer has a quorum.
    /// </summary>
    /// <inheritdoc cref="MessageQueue.ConsumeAsync"/>
    public IAsyncEnumerable<Lease> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default) =>
        Partitions is [var only]
            ? only.ConsumeAsync(options, cancellationToken)
            : LoopConsumer.RunAsync(Partitions, this, options ?? ConsumeOptions.Default, cancellationToken);

    /// <summary>Joins the consumers that share the partitions.</summary>
    internal ConsumerGroup Join(TimeSpan timeToLive) => new(_keys, Name, timeToLive);
}
