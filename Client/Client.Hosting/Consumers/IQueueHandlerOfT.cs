namespace Wetware.Client.Hosting;

/// <summary>Handles the values of a queue. Each message has its own scope of services, from which the handler is resolved.</summary>
public interface IQueueHandler<T>
{
    /// <inheritdoc cref="IQueueHandler.HandleAsync"/>
    ValueTask HandleAsync(QueueMessage<T> message, CancellationToken cancellationToken);
}
