namespace Wetware.Protocol.Queues;

/// <summary>The outcome of an operation in a committed transaction.</summary>
internal enum OperationOutcome
{
    /// <summary>The operation was performed. An enqueued message has an offset, and a changed key a revision.</summary>
    Done = 0,

    /// <summary>The queue had accepted the dedupe key before, so the message was not added.</summary>
    Duplicate = 1,

    /// <summary>The queue has reached its limit of accepted messages, so the message was not added.</summary>
    LimitReached = 2,

    /// <summary>
    /// The key to delete did not exist. In a redrive of dead letters, the message is gone, is leased or has another source.
    /// </summary>
    Absent = 3,
}
