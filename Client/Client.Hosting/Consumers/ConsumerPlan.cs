namespace Wetware.Client.Hosting;

/// <summary>What a <see cref="HostedConsumer"/> runs.</summary>
/// <param name="Queue">The name of its queue.</param>
/// <param name="Options">Its concurrency, retries and drain.</param>
/// <param name="Handler">The service that handles the messages.</param>
/// <param name="Process">Processes the open queue with instances of that service, until the token is cancelled.</param>
internal sealed record ConsumerPlan(
    string Queue,
    HandlerOptions Options,
    Type Handler,
    Func<PartitionedQueue, HandlerSource, HandlerOptions, CancellationToken, Task> Process
)
{
    /// <summary>Whether one instance of the handler takes all messages.</summary>
    public bool IsShared { get; init; }

    /// <summary>A consumer that gives each message to an instance of a service.</summary>
    public static ConsumerPlan Of<T, THandler>(string queue, HandlerOptions options, IPayloadSerializer<T> serializer)
        where THandler : class, IMessageHandler<T> =>
        Of(queue, options, typeof(THandler), (handler, message, stop) =>
            ((THandler)handler).HandleAsync(new(message, TypedPayloads.Read(serializer, message.Current)), stop)
        );

    /// <summary>A consumer that gives batches to instances of a service. A payload that is no valid value fails before it joins one.</summary>
    public static ConsumerPlan OfBatches<T, THandler>(
        string queue,
        HandlerOptions options,
        BatchOptions batches,
        IPayloadSerializer<T> serializer
    )
        where THandler : class, IBatchHandler<T>
    {
        return new(queue, options, typeof(THandler), ProcessAsync);

        async Task ProcessAsync(PartitionedQueue opened, HandlerSource handlers, HandlerOptions handling, CancellationToken stop)
        {
            var runner = new BatchRunner<T>(
                (batch, token) => handlers.CallAsync(HandleAsync, ReleaseAllAsync, batch, token),
                handling.Timeout
            );
            using var gatherer = new BatchGatherer<T>(batches, handling.Concurrency, runner, stop);

            // The timeout is for one call. A message also waits for its batch, and for the calls that halve it.
            var gathering = handling with { BatchSize = batches.Size, Timeout = null };
            await opened.ProcessAsync(GatherAsync, gathering, stop).ConfigureAwait(false);

            ValueTask GatherAsync(QueueMessage message, CancellationToken lost) =>
                gatherer.HandleAsync(new(message, TypedPayloads.Read(serializer, message.Current)), lost);
        }

        static ValueTask HandleAsync(object handler, MessageBatch<T> batch, CancellationToken stop) =>
            ((THandler)handler).HandleAsync(batch, stop);

        static Task ReleaseAllAsync(MessageBatch<T> batch) => Task.WhenAll(batch.Select(static one => ReleaseAsync(one.Message)));
    }

    // The delegate is a parameter, so that it is created once, and not for each message.
    private static ConsumerPlan Of(
        string queue,
        HandlerOptions options,
        Type handler,
        Func<object, QueueMessage, CancellationToken, ValueTask> handle
    ) =>
        new(queue, options, handler, (opened, handlers, handling, stop) =>
            opened.ProcessAsync((message, lost) => handlers.CallAsync(handle, ReleaseAsync, message, lost), handling, stop)
        );

    private static Task ReleaseAsync(QueueMessage message) => message.Lease.ReleaseAsync().AsTask();
}
