namespace Wetware.Client;

/// <summary>The members that message handlers use on a <see cref="QueueTransaction"/>, so that their tests can replace it.</summary>
public interface IQueueTransaction
{
    /// <inheritdoc cref="QueueTransaction.WithIdempotencyKey"/>
    IQueueTransaction WithIdempotencyKey(string? key);

    /// <inheritdoc cref="QueueTransaction.Publish(MessageQueue, ReadOnlyMemory{byte}, PublishOptions)"/>
    IQueueTransaction Publish(IMessageQueue queue, ReadOnlyMemory<byte> payload, PublishOptions options = default);

    /// <inheritdoc cref="QueueTransaction.Publish{T}"/>
    IQueueTransaction Publish<T>(IMessageQueue<T> queue, T value, PublishOptions options = default);

    /// <inheritdoc cref="QueueTransaction.Ack(Lease)"/>
    IQueueTransaction Ack(Lease lease);

    /// <inheritdoc cref="QueueTransaction.Nack"/>
    IQueueTransaction Nack(Lease lease, TimeSpan delay = default);

    /// <inheritdoc cref="QueueTransaction.Put"/>
    IQueueTransaction Put(string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive = default);

    /// <inheritdoc cref="QueueTransaction.Delete"/>
    IQueueTransaction Delete(string key);

    /// <inheritdoc cref="QueueTransaction.Expect"/>
    IQueueTransaction Expect(string key, ulong revision);

    /// <inheritdoc cref="QueueTransaction.ExpectLock(LockLease)"/>
    IQueueTransaction ExpectLock(LockLease lease);

    /// <inheritdoc cref="QueueTransaction.CommitAsync"/>
    ValueTask<IReadOnlyList<PublishResult>> CommitAsync(CancellationToken cancellationToken = default);
}
