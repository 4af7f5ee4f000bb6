using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wolverine.Configuration;
using Wolverine.Runtime;
using Wolverine.Transports;
using Wolverine.Transports.Sending;

namespace Wetware.Wolverine;

/// <summary>A queue, with the settings of its listener.</summary>
internal class QueueEndpoint : WetwareEndpoint
{
    public const string Kind = "queue";

    private volatile PartitionedQueue? _opened;

    public QueueEndpoint(WetwareTransport transport, string name, EndpointRole role)
        : base(transport, Kind, name, role) =>
        DeadLetters =
            name == DeadLetterQueueConstants.DefaultQueueName || IsForReplies
                ? null
                : transport.Queue(DeadLetterQueueConstants.DefaultQueueName);

    public override DeadLetterStorageMode DeadLetterStorage =>
        DeadLetters is null ? DeadLetterStorageMode.Durable : DeadLetterStorageMode.Native;

    /// <summary>The dead-letter queue; null leaves dead letters to Wolverine's message store.</summary>
    internal QueueEndpoint? DeadLetters { get; set; }

    /// <summary>The topics to which this queue subscribes.</summary>
    internal HashSet<TopicEndpoint> Topics { get; } = [];

    internal HandlerOptions Handling { get; set; } = HandlerOptions.Default;

    protected override bool supportsNativeAck => true;

    private bool IsForReplies => Name.StartsWith(ReplyQueueEndpoint.Prefix, StringComparison.Ordinal);

    public override async ValueTask<IListener> BuildListenerAsync(IWolverineRuntime runtime, IReceiver receiver)
    {
        var listener = new QueueListener(this, receiver, runtime.DurabilitySettings);
        await listener.StartAsync().ConfigureAwait(false);
        return listener;
    }

    public override bool TryBuildDeadLetterSender(IWolverineRuntime runtime, out ISender? deadLetterSender)
    {
        deadLetterSender = DeadLetters is null ? null : new EndpointSender(DeadLetters, isForDeadLetters: true);
        return deadLetterSender is not null;
    }

    /// <summary>Opens the queue for a listener, or creates it if it is missing, and subscribes it to its topics.</summary>
    public virtual async Task<PartitionedQueue> PrepareAsync(CancellationToken stop)
    {
        var queue = _opened = await FindAsync(stop).ConfigureAwait(false) ?? await CreateAsync(default, stop).ConfigureAwait(false);
        foreach (var topic in Topics)
        {
            await topic.SubscribeAsync(Name, stop).ConfigureAwait(false);
        }

        return queue;
    }

    /// <summary>Does background upkeep of the queue for as long as its listener runs.</summary>
    public virtual Task MaintainAsync(CancellationToken stop) => Task.CompletedTask;

    public override async ValueTask PublishAsync(OutgoingMessage message)
    {
        if (message.Letter is not null)
        {
            await UseAsync(message, (message, queue) => message.CommitAsync(Transport.Session.Queues.Transaction(), queue))
                .ConfigureAwait(false);
            return;
        }

        try
        {
            await UseAsync(message, static async (message, queue) =>
                {
                    var (partition, options) = message.For(queue);
                    var result = await partition.PublishPooledAsync(message.Payload, options).ConfigureAwait(false);
                    if (result.Outcome == PublishOutcome.LimitReached)
                    {
                        throw new WetwareException(FailureReason.Exhausted, $"queue '{queue.Name}' has accepted its last message");
                    }
                })
                .ConfigureAwait(false);
        }
        catch (WetwareException gone) when (gone.Reason == FailureReason.NotFound && IsForReplies)
        {
            Transport.Logger.RequesterGone(Name);
        }
    }

    /// <summary>Acks a message and publishes another one to this queue, atomically.</summary>
    public ValueTask ReplaceAsync(Lease lease, OutgoingMessage message) =>
        UseAsync(message, (message, queue) => message.CommitAsync(Transport.Session.Queues.Transaction().Ack(lease), queue));

    public override Task ResolveAsync() => FindAsync(CancellationToken.None);

    /// <summary>Returns null if the queue does not exist.</summary>
    public async Task<PartitionedQueue?> FindAsync(CancellationToken stop)
    {
        try
        {
            return await Transport.Session.Queues.FindPartitionedAsync(Name, stop).ConfigureAwait(false);
        }
        catch (WetwareException missing) when (missing.Reason == FailureReason.NotFound)
        {
            return null;
        }
    }

    protected async Task<PartitionedQueue> CreateAsync(QueueOptions options, CancellationToken stop)
    {
        try
        {
            await Transport.Session.Queues.OpenAsync(Name, options, stop).ConfigureAwait(false);
        }
        catch (WetwareException other) when (other.Reason == FailureReason.Conflict)
        {
            // Another program has just created the queue with its own options.
        }

        return await Transport.Session.Queues.FindPartitionedAsync(Name, stop).ConfigureAwait(false);
    }

    /// <summary>
    /// Runs a write on the queue. If the queue was deleted since it was opened, the write had no effect, and is repeated on a new queue of
    /// that name.
    /// </summary>
    private async ValueTask UseAsync(OutgoingMessage message, Func<OutgoingMessage, PartitionedQueue, ValueTask> write)
    {
        if (_opened is { } opened)
        {
            try
            {
                await write(message, opened).ConfigureAwait(false);
                return;
            }
            catch (WetwareException deleted) when (deleted.Reason == FailureReason.NotFound)
            {
                _opened = null;
            }
        }

        // A reply queue is never created here: only the process that owns it creates it.
        var queue = IsForReplies
            ? await Transport.Session.Queues.FindPartitionedAsync(Name).ConfigureAwait(false)
            : await FindAsync(CancellationToken.None).ConfigureAwait(false)
                ?? await CreateAsync(default, CancellationToken.None).ConfigureAwait(false);
        _opened = queue;
        await write(message, queue).ConfigureAwait(false);
    }
}
