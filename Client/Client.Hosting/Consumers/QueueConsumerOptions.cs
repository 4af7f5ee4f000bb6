using System.ComponentModel;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>How a hosted consumer opens and processes its queue. Immutable. Use a <c>with</c> expression to change an option.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record QueueConsumerOptions
{
    /// <summary>The defaults.</summary>
    public static QueueConsumerOptions Default { get; } = new();

    /// <summary>
    /// The consumer's concurrency, retries and drain. Errors go to the host's log, and to <see cref="HandlerOptions.OnError"/>.
    /// </summary>
    public HandlerOptions Handling { get; init; } = HandlerOptions.Default;

    /// <summary>
    /// The options with which the queue is created, if it does not exist when the consumer starts; null to wait until someone else creates
    /// the queue. An existing queue is used as it is, with its partitions; if it is missing one of these options, a health condition
    /// reports that. Producers need not repeat the options.
    /// </summary>
    public QueueOptions? CreateWith { get; init; } = QueueOptions.Default;
}
