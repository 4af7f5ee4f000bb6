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

    /// <summary>Removes a published message, such as a delayed one, unless a consumer has had it.</summary>
    /// <param name="published">The whole result of its publish.</param>
    /// <param name="options">Not used: the result names the partition.</param>
    /// <param name="cancellationToken">Stops waiting. The message may have been removed.</param>
    /// <returns>True if no consumer has had it, and none will. False if it was too late, or the message is gone.</returns>
    /// <exception cref="ArgumentException">The publish has added no message, such as a duplicate, or the result is incomplete.</exception>
    /// <exception cref="Core.WetwareException">
    /// The message was lost in a restore, or its queue was deleted (a conflict). Or the queue has subscribers, the session
    /// lacks the right to manage the queue, or no quorum answered.
    /// </exception>
    /// <remarks>The default implementation throws. A wrapper of a real queue must pass the call on.</remarks>
    Task<bool> CancelAsync(PublishResult published, PublishOptions options = default, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(CancelAsync)}");

    /// <inheritdoc cref="MessageQueue{T}.ProcessAsync"/>
    Task ProcessAsync(
        Func<QueueMessage<T>, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MessageQueue{T}.ConsumeAsync"/>
    IAsyncEnumerable<Lease<T>> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default);
}
