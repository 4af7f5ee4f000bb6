using System.Runtime.CompilerServices;

namespace Wetware.Client.Hosting;

/// <summary>The handle of a declared queue. It exists before the queue is open, and its calls wait for that. Safe for concurrent use.</summary>
internal sealed class DeclaredQueue<T>(QueueReconciler reconciler, IPayloadSerializer<T> serializer) : IMessageQueue<T>, IQueueHandle<T>
{
    /// <summary>
    /// The typed wrapper of the most recently used partition. For an unpartitioned queue, this cache saves an allocation for each message.
    /// </summary>
    private MessageQueue<T>? _typed;

    public QueueReconciler Reconciler => reconciler;

    public IPayloadSerializer<T> Serializer => serializer;

    public PartitionedQueue? Queue => reconciler.Queue;

    public Task<PartitionedQueue> OpenAsync(CancellationToken cancellationToken) => reconciler.OpenAsync(cancellationToken);

    public ValueTask<PublishResult> PublishAsync(
        T value,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => PublishPooledAsync(value, options, cancellationToken).Preserve();

    public ValueTask<PublishResult> PublishPooledAsync(
        T value,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) =>
        reconciler.Queue is null
            ? OpenAndPublishAsync(value, options, cancellationToken)
            : Choose(options).PublishPooledAsync(value, options, cancellationToken);

    public ValueTask PublishBatchAsync(
        IReadOnlyList<T> values,
        Memory<PublishResult> results = default,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        return reconciler.Queue is null ? OpenFirstAsync() : Choose(options).PublishBatchAsync(values, results, options, cancellationToken);

        async ValueTask OpenFirstAsync()
        {
            await reconciler.OpenAsync(cancellationToken).ConfigureAwait(false);
            await Choose(options).PublishBatchAsync(values, results, options, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task<bool> CancelAsync(
        PublishResult published,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        var queue = await reconciler.OpenAsync(cancellationToken).ConfigureAwait(false);
        return await Verdicts.CancelAsync(queue.Partitions, published, cancellationToken).ConfigureAwait(false);
    }

    public async Task ProcessAsync(
        Func<QueueMessage<T>, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(handler);
        var queue = await reconciler.OpenAsync(cancellationToken).ConfigureAwait(false);
        await queue.ProcessAsync(Handle, options, cancellationToken).ConfigureAwait(false);

        ValueTask Handle(QueueMessage message, CancellationToken stop) =>
            handler(new(message, TypedPayloads.Read(serializer, message.Current)), stop);
    }

    public async IAsyncEnumerable<Lease<T>> ConsumeAsync(
        ConsumeOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var queue = await reconciler.OpenAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var lease in Choose(default).ConsumeFromAsync(queue, options, cancellationToken).ConfigureAwait(false))
        {
            yield return lease;
        }
    }

    /// <summary>Returns the partition of the open queue for a message.</summary>
    private MessageQueue<T> Choose(in PublishOptions options)
    {
        var queue = reconciler.Queue!;
        var partition = queue.Partitions is [var only] ? only : queue.Choose(options);
        return _typed is { } typed && typed.Messages == partition ? typed : _typed = new(partition, serializer);
    }

    private async ValueTask<PublishResult> OpenAndPublishAsync(T value, PublishOptions options, CancellationToken cancellationToken)
    {
        await reconciler.OpenAsync(cancellationToken).ConfigureAwait(false);
        return await Choose(options).PublishPooledAsync(value, options, cancellationToken).ConfigureAwait(false);
    }
}
