namespace Wetware.Client;

/// <summary>A typed handle that stands for a queue or its partitions, and that a transaction takes even before the queue is open.</summary>
internal interface IQueueHandle<T>
{
    IPayloadSerializer<T> Serializer { get; }

    /// <summary>Null until it is open.</summary>
    PartitionedQueue? Queue { get; }

    /// <exception cref="Core.WetwareException">It has not opened in time.</exception>
    Task<PartitionedQueue> OpenAsync(CancellationToken cancellationToken);
}
