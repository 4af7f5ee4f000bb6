namespace Wetware.Client;

/// <summary>Handles the values of a declared queue. Each message has its own scope of services, from which the handler is resolved.</summary>
public interface IMessageHandler<T>
{
    /// <summary>Handles a message. It is acked when this returns, and nacked with a backoff when this throws.</summary>
    /// <param name="message">Valid until the returned task has completed.</param>
    /// <param name="cancellationToken">Cancelled when the lease is lost, or the drain at shutdown times out.</param>
    ValueTask HandleAsync(QueueMessage<T> message, CancellationToken cancellationToken);
}
