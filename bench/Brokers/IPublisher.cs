namespace Wetware.Bench.Brokers;

/// <summary>A client that publishes messages. Safe for concurrent use.</summary>
internal interface IPublisher : IAsyncDisposable
{
    /// <summary>Publishes a message, and returns when a majority of the servers has it.</summary>
    Task PublishAsync(ReadOnlyMemory<byte> payload);

    /// <summary>Publishes several messages with the system's batch call. If it has none, the single publishes are pipelined.</summary>
    Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads) => Task.WhenAll(Array.ConvertAll(payloads, PublishAsync));

    /// <summary>The number of messages that the system holds.</summary>
    Task<long> CountAsync();

    /// <summary>Removes all messages.</summary>
    Task PurgeAsync();
}
