namespace Wetware.Protocol.Queues;

/// <summary>The status of a command. A command that does not return <see cref="Ok"/> has changed nothing except the clock.</summary>
internal enum QueueStatus
{
    /// <summary>The command was executed.</summary>
    Ok = 0,

    /// <summary>The command is malformed, or a value in it is out of range.</summary>
    Malformed = 1,

    /// <summary>The queue does not exist.</summary>
    QueueUnknown = 2,

    /// <summary>A queue of this name exists with other options.</summary>
    QueueDiffers = 3,

    /// <summary>The limit on the number of queues is reached.</summary>
    QueuesFull = 4,

    /// <summary>The lease has expired or ended, or never existed.</summary>
    LeaseLost = 5,

    /// <summary>Two operations of the transaction refer to the same message.</summary>
    Conflict = 6,

    /// <summary>All queues together, or all keys together, have no room for the transaction.</summary>
    Full = 7,

    /// <summary>
    /// The queue requires a dedupe key and the message has none, or the message has a dedupe key and the queue uses none.
    /// </summary>
    KeyMismatch = 8,

    /// <summary>The message is not dead or does not exist.</summary>
    NotDead = 9,

    /// <summary>
    /// The command session, by which the cluster recognizes retries, has ended or never existed. If this is a retry, the outcome of the
    /// first attempt is unknown.
    /// </summary>
    SessionUnknown = 10,

    /// <summary>The command's sequence number is too old: the session no longer keeps the reply for it.</summary>
    SessionStale = 11,

    /// <summary>The queue has more messages than one command can remove. Purge it first.</summary>
    QueueNotEmpty = 12,

    /// <summary>A key's revision differs from the expected revision.</summary>
    KeyChanged = 13,

    /// <summary>The changes from this revision on are no longer known. Read the keys again.</summary>
    Compacted = 14,

    /// <summary>The account has reached its limit on queues or keys, while others can still create some.</summary>
    AccountFull = 15,

    /// <summary>The queue has reached its limit on the number of messages that it holds at one time.</summary>
    QueueMessagesFull = 16,

    /// <summary>The queue has reached its limit on the bytes of messages that it holds at one time.</summary>
    QueueBytesFull = 17,

    /// <summary>The queue has accepted <see cref="QueueLimits.KeysMax"/> dedupe keys.</summary>
    QueueKeysFull = 18,

    /// <summary>The oldest message of the queue is <see cref="QueueLimits.OffsetSpanMax"/> messages behind the newest one.</summary>
    QueueSpanFull = 19,

    /// <summary>The name belongs to a queue of another placement group (shard).</summary>
    QueueElsewhere = 20,

    /// <summary>A split is taking the queue to another placement group. Try again.</summary>
    QueueMoving = 21,

    /// <summary>The command needs a cluster level that this release does not support.</summary>
    LevelUnsupported = 22,

    /// <summary>The queue's next offset differs from the expected offset.</summary>
    OffsetDiffers = 23,

    /// <summary>The queue has reached its lifetime limit on accepted messages, and the transaction requires it to accept another.</summary>
    QueueAcceptedFull = 24,

    /// <summary>
    /// An earlier command has used the same idempotency key, so this one was not executed. The reply carries the stored result.
    /// </summary>
    Repeated = 25,

    /// <summary>The command would take messages from another use of the queue, such as a consumer or a reader.</summary>
    QueueInUse = 26,

    /// <summary>The queue is a log, and an ack would delete its entry.</summary>
    QueueIsLog = 27,

    /// <summary>The subscribers of the queue get all its messages, so it can have no consumer, reader, retention or dead letters of others.</summary>
    QueueHasSubscribers = 28,
}
