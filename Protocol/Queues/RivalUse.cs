namespace Wetware.Protocol.Queues;

/// <summary>The use of a queue for which a command is refused as <see cref="QueueStatus.QueueInUse"/>.</summary>
internal enum RivalUse
{
    None = 0,
    Consumer = 1,
    Reader = 2,
    Retention = 3,
    Log = 4,

    /// <summary>The queue holds dead letters.</summary>
    DeadLetters = 5,

    /// <summary>It is the dead-letter queue of another queue.</summary>
    DeadLetterQueue = 6,

    /// <summary>It is paused, or limits its leases.</summary>
    Control = 7,

    /// <summary>It has messages that no subscription has brought.</summary>
    Messages = 8,
}
