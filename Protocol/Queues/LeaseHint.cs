namespace Wetware.Protocol.Queues;

/// <summary>
/// What a lease has left in its queue. It travels in the reply's field for a failed operation, because the size of a reply is part of the
/// replicated format.
/// </summary>
internal enum LeaseHint
{
    /// <summary>The consumer has not asked, or the cluster is below level 9.</summary>
    None = 0,

    /// <inheritdoc cref="QueueReply.NeedsIdleConsumer"/>
    NeedsIdleConsumer = QueueReply.NeedsIdleMark,

    /// <summary>More messages are ready.</summary>
    Backlog = 3,

    /// <summary>No message is ready.</summary>
    Drained = 4,

    /// <summary>The consumer has asked for messages that may wait, and gets none, because a limit of the queue is near.</summary>
    NearLimit = 5,
}
