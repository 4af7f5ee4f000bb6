using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The members that message handlers use on a <see cref="QueueClient"/>, so that their tests can replace it.</summary>
public interface IQueueClient
{
    /// <inheritdoc cref="QueueClient.OpenAsync(string, QueueOptions, CancellationToken)"/>
    Task<IMessageQueue> OpenAsync(string name, QueueOptions options = default, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueueClient.OpenAsync{T}"/>
    Task<IMessageQueue<T>> OpenAsync<T>(
        string name,
        IPayloadSerializer<T> serializer,
        QueueOptions options = default,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="QueueClient.FindPartitionedAsync"/>
    Task<IMessageQueue> FindAsync(string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueueClient.DescribeAsync"/>
    Task<QueueInfo> DescribeAsync(string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueueClient.DeleteAsync(string, CancellationToken)"/>
    Task DeleteAsync(string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueueClient.Transaction()"/>
    IQueueTransaction Transaction();
}
