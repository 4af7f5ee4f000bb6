namespace Wetware.Client.Scheduling;

/// <summary>Where a <see cref="HeldMessage"/> is on its way through a consumer.</summary>
internal enum MessageStage : byte
{
    /// <summary>The consumer does not hold it.</summary>
    Free,

    /// <summary>It is prefetched, and waits for a handler.</summary>
    Waiting,

    /// <summary>It is part of a run, and waits until the previous message of its group has succeeded.</summary>
    Following,

    /// <summary>No handler has seen it, and it is on its way back to the queue.</summary>
    Returning,

    /// <summary>Its handler runs.</summary>
    Running,

    /// <summary>Its handler has exceeded its timeout, and was cancelled.</summary>
    Overdue,

    /// <summary>Its handler has outlasted the grace period too. The consumer no longer holds the message.</summary>
    Hung,

    /// <summary>Its handler has returned, but keeps its place, so that the consumer slows down.</summary>
    Pausing,

    /// <summary>Its handler has succeeded, and its ack waits for another command.</summary>
    Deferred,

    /// <summary>A command that ends its lease is on its way.</summary>
    Settling,

    /// <summary>The consumer has ended without it.</summary>
    Abandoned,
}
