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
    /// The queue is in another placement group (shard) than the transaction. The message is stored, and will be passed on. The queue checks
    /// its key and gives it an offset then.
    /// </summary>
    Forwarded,
}
