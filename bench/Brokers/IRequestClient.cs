namespace Wetware.Bench.Brokers;

/// <summary>A client that also publishes as the request handlers of applications do.</summary>
internal interface IRequestClient
{
    /// <summary>Publishes within a recorded span of the application.</summary>
    Task PublishTracedAsync(ReadOnlyMemory<byte> payload);

    /// <summary>Opens the queue again, and publishes.</summary>
    Task OpenAndPublishAsync(ReadOnlyMemory<byte> payload);
}
