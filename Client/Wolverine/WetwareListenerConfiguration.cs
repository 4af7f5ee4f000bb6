using Wolverine.Configuration;

namespace Wetware.Wolverine;

/// <summary>How Wolverine listens to a Wetware queue.</summary>
public sealed class WetwareListenerConfiguration : ListenerConfiguration<WetwareListenerConfiguration, Endpoint>
{
    private readonly QueueEndpoint _queue;

    internal WetwareListenerConfiguration(QueueEndpoint queue)
        : base(queue) => _queue = queue;

    /// <summary>
    /// From the listener's first start on, the queue gets a copy of each message of a topic. The subscription lasts until the queue is
    /// deleted.
    /// </summary>
    public WetwareListenerConfiguration SubscribeTo(string topicName)
    {
        _queue.Topics.Add(_queue.Transport.Topic(topicName));
        return this;
    }

    /// <summary>
    /// Moves the messages that Wolverine has given up on to the named queue, instead of <c>wolverine-dead-letter-queue</c>.
    /// </summary>
    public WetwareListenerConfiguration DeadLetterQueueing(string queueName)
    {
        if (queueName == _queue.Name)
        {
            throw new ArgumentException($"queue '{queueName}' cannot be its own dead-letter queue", nameof(queueName));
        }

        _queue.DeadLetters = _queue.Transport.Queue(queueName);
        return this;
    }

    /// <summary>Leaves dead letters to Wolverine's message store. Without one, Wolverine logs and discards them.</summary>
    public WetwareListenerConfiguration DisableDeadLetterQueueing()
    {
        _queue.DeadLetters = null;
        return this;
    }

    /// <summary>
    /// The maximum number of messages that are leased in advance and wait for a handler in this process: 0 to 1,024. By default, the
    /// listener chooses it from the speed of its handlers.
    /// </summary>
    public WetwareListenerConfiguration PreFetchCount(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, TransportLimits.LeasesMax);
        _queue.Handling = _queue.Handling with { Prefetch = count };
        return this;
    }

    /// <summary>
    /// The time after which the messages of a dead process are delivered again: 100 ms to a day, by default 30 s. It does not limit a
    /// handler, because a live process renews its leases.
    /// </summary>
    public WetwareListenerConfiguration VisibilityTimeout(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TransportLimits.VisibilityMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TransportLimits.VisibilityMax);
        _queue.Handling = _queue.Handling with { Visibility = timeout };
        return this;
    }
}
