namespace Wetware.Client;

/// <summary>The members that message handlers use on a <see cref="MessageQueue{T}"/>, so that their tests can replace it.</summary>
public interface IMessageQueue<T>
{
    /// <inheritdoc cref="MessageQueue{T}.PublishAsync"/>
    ValueTask<PublishResult> PublishAsync(T value, PublishOptions options = default, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="MessageQueue{T}.PublishPooledAsync"/>
    ValueTask<PublishResult> PublishPooledAsync(T value, PublishOptions options = default, CancellationToken cancellationToken = default) =>
        PublishAsync(value, options, cancellationToken);

    /// <inheritdoc cref="MessageQueue{T}.PublishBatchAsync"/>
    /// <remarks>
    /// The default implementation is for test fakes: it publishes one message after another. A wrapper of a real queue must pass the call
    /// on.
    /// </remarks>
    async ValueTask PublishBatchAsync(
        IReadOnlyList<T> values,
        Memory<PublishResult> results = default,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(values);
        for (var i = 0; i < values.Count; i++)
        {
            var result = await PublishAsync(values[i], options, cancellationToken).ConfigureAwait(false);
            if (!results.IsEmpty)
            {
                results.Span[i] = result;
            }
        }
    }

    /// <inheritdoc cref="MessageQueue{T}.ProcessAsync"/>
    Task ProcessAsync(
        Func<QueueMessage<T>, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MessageQueue{T}.ConsumeAsync"/>
    IAsyncEnumerable<Lease<T>> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default);
}
