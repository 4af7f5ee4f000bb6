namespace Wetware.Protocol.Queues;

/// <summary>
/// The steps by which a split moves queues from a source shard (a Raft group) to a new one. Each step can be repeated, or arrive late,
/// without harm.
/// </summary>
internal enum TransferStep : byte
{
    /// <summary>Copies a queue's name and options. The new queue is out of service until <see cref="Open"/>.</summary>
    Head,

    /// <summary>Copies the next messages of a queue ahead of time, while the source still serves clients.</summary>
    Draft,

    /// <summary>Takes queues out of service in the source. The step's fields hold the numbers of these queues.</summary>
    Close,

    /// <summary>Copies the final states of some messages, with the payloads that no Draft step has copied.</summary>
    Messages,

    /// <summary>Copies some of the keys by which duplicates are detected.</summary>
    Fingerprints,

    /// <summary>Copies the counters and the times of publication.</summary>
    Counters,

    /// <summary>Stores a key of the key-value store with its value and its revision.</summary>
    Key,

    /// <summary>Puts all copied queues in service. If they have many messages, one step only prepares some of them.</summary>
    Open,

    /// <summary>Deletes a closed queue in the source, or some of its messages.</summary>
    Release,

    /// <summary>
    /// Deletes a copy that was not opened, or some of its messages. Later queues get higher numbers. From cluster level 2
    /// on, later changes of keys get higher revisions than the step's <c>From</c> field.
    /// </summary>
    Discard,

    /// <summary>
    /// Opens all closed queues again, and deletes all copies that were not opened. Use it only while no split can send further steps to the
    /// group.
    /// </summary>
    Revert,
}
