namespace Wetware.Client;

/// <summary>Handles several values of a declared queue in one call, such as with one statement to a database.</summary>
public interface IBatchHandler<T>
{
    /// <summary>
    /// Handles a batch. When it returns, its messages are acked, except those that it has failed or ended itself. If it throws, it is called
    /// again for each half of them, and only a message for which it throws alone spends an attempt.
    /// </summary>
    /// <param name="batch">The messages, which are valid until the call returns.</param>
    /// <param name="cancellationToken">Cancelled when a lease is lost, or when <c>HandlerOptions.Timeout</c> or <c>DrainTimeout</c> has passed.</param>
    ValueTask HandleAsync(MessageBatch<T> batch, CancellationToken cancellationToken);
}
