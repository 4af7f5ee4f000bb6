namespace Wetware.Client.Hosting;

/// <summary>What a <see cref="HostedConsumer"/> runs.</summary>
/// <param name="Queue">The name of its queue.</param>
/// <param name="Options">How the queue is opened and processed.</param>
/// <param name="Handler">The service that handles the messages.</param>
/// <param name="Handle">Gives a message to an instance of that service.</param>
internal sealed record ConsumerPlan(
    string Queue,
    QueueConsumerOptions Options,
    Type Handler,
    Func<object, QueueMessage, CancellationToken, ValueTask> Handle
)
{
    /// <summary>
    /// Whether the consumer was declared with a <c>QueueBuilder</c>. Such a consumer creates a handler at startup as a check, and waits
    /// until all declared queues are open.
    /// </summary>
    public bool IsDeclared { get; init; }

    /// <summary>Whether one instance of the handler takes all messages.</summary>
    public bool IsShared { get; init; }

    public static ConsumerPlan Of<T, THandler>(string queue, QueueConsumerOptions options, IPayloadSerializer<T> serializer)
        where THandler : class, IQueueHandler<T> =>
        new(queue, options, typeof(THandler), (handler, message, stop) =>
            ((THandler)handler).HandleAsync(new(message, TypedPayloads.Read(serializer, message.Current)), stop)
        );
}
