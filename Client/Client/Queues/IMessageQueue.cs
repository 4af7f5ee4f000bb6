namespace Wetware.Client;

/// <summary>The members that message handlers use on a <see cref="MessageQueue"/>, so that their tests can replace it.</summary>
public interface IMessageQueue
{
    /// <inheritdoc cref="MessageQueue.Name"/>
    string Name { get; }

    /// <inheritdoc cref="MessageQueue.PublishAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)"/>
    ValueTask<PublishResult> PublishAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MessageQueue.PublishPooledAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)"/>
    ValueTask<PublishResult> PublishPooledAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => PublishAsync(payload, options, cancellationToken);

    /// <inheritdoc cref="MessageQueue.PublishBatchAsync"/>
    /// <remarks>
    /// The default implementation is for test fakes: it publishes one message after another. A wrapper of a real queue must pass the call
    /// on.
    /// </remarks>
    async ValueTask PublishBatchAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> payloads,
        Memory<PublishResult> results = default,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(payloads);
        for (var i = 0; i < payloads.Count; i++)
        {
            var result = await PublishAsync(payloads[i], options, cancellationToken).ConfigureAwait(false);
            if (!results.IsEmpty)
            {
                results.Span[i] = result;
            }
        }
    }

    /// <inheritdoc cref="MessageQueue.ProcessAsync"/>
    Task ProcessAsync(
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MessageQueue.ConsumeAsync"/>
    IAsyncEnumerable<Lease> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default);
}
