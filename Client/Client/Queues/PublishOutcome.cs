namespace Wetware.Client;

/// <summary>The outcome of publishing a message.</summary>
public enum PublishOutcome
{
    /// <summary>The queue accepted the message.</summary>
    Accepted,

    /// <summary>The queue has already accepted a message with the same deduplication key. Nothing was added.</summary>
    Duplicate,

    /// <summary>The queue has reached its limit of accepted messages. Nothing was added.</summary>
    LimitReached,

    /// <summary>
    /// The queue is in another placement group (shard) than the transaction. The message is stored in the transaction's group, and will be
    /// passed on to the queue. Only then does the queue check its deduplication key and give it an offset.
    /// </summary>
    Forwarded,
}
