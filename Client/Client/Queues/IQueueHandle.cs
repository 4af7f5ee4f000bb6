namespace Wetware.Client;

/// <summary>A typed handle for a queue or its partitions. A transaction accepts it even before the queue is open.</summary>
internal interface IQueueHandle<T>
{
    IPayloadSerializer<T> Serializer { get; }

    /// <summary>The queue; null until it is open.</summary>
    PartitionedQueue? Queue { get; }

    /// <exception cref="Core.WetwareException">The queue could not be opened in time.</exception>
    Task<PartitionedQueue> OpenAsync(CancellationToken cancellationToken);
}
