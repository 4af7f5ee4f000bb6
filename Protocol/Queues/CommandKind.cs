namespace Wetware.Protocol.Queues;

/// <summary>The kind of a command.</summary>
internal enum CommandKind
{
    /// <summary>Advances the clock and changes nothing else.</summary>
    Tick = 0,

    /// <summary>Opens a command session, the state by which the cluster recognizes a client's retries.</summary>
    OpenSession = 1,

    /// <summary>Closes the command session that the command belongs to.</summary>
    CloseSession = 2,

    /// <summary>Creates a queue, or finds an existing one with the same options.</summary>
    CreateQueue = 3,

    /// <summary>Executes operations atomically.</summary>
    Transact = 4,

    /// <summary>Leases messages.</summary>
    Lease = 5,

    /// <summary>Removes messages of a queue, whatever their state.</summary>
    Purge = 6,

    /// <summary>Removes a queue with its messages and dedupe keys.</summary>
    DeleteQueue = 7,

    /// <summary>A step of moving queues to a new shard (a split). Only the cluster itself can send it.</summary>
    Transfer = 9,

    /// <summary>
    /// Raises the cluster level of a Raft group. Only the cluster itself can send it.
    /// </summary>
    RaiseLevel = 10,

    /// <summary>Removes one message, whatever its state. Needs cluster level 2.</summary>
    Discard = 11,

    /// <summary>Changes the options of a queue. Needs cluster level 2.</summary>
    UpdateQueue = 12,

    /// <summary>Moves dead letters back to their source queue. Needs cluster level 2.</summary>
    Redrive = 13,

    /// <summary>Records in the queue state what the members' clocks show. Only a leader sends it, from cluster level 5 on.</summary>
    SetDate = 14,

    /// <summary>Wraps another command, and gives it an idempotency key. Needs cluster level 5.</summary>
    Idempotent = 15,

    /// <summary>Pauses or resumes a queue. Needs cluster level 9.</summary>
    Pause = 17,

    /// <summary>Adds a subscriber to a queue, or removes one. Needs cluster level 10.</summary>
    Subscribe = 18,

    /// <summary>Moves the messages that a queue has stored to its subscribers. Needs cluster level 10.</summary>
    PassOn = 19,

    /// <summary>Records a use of a queue. Needs cluster level 11.</summary>
    Declare = 20,
}
