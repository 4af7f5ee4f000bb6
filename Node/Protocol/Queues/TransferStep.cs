namespace Wetware.Protocol.Queues;

/// <summary>The steps that take queues from a source group to a new one. Each can be repeated, or arrive late, without harm.</summary>
internal enum TransferStep : byte
{
    /// <summary>Copies name and options. The new queue is out of service until <see cref="Open"/>.</summary>
    Head,

    /// <summary>Copies the next messages of a queue that is in service.</summary>
    Draft,

    /// <summary>Takes the queues whose numbers are the fields out of service in the source.</summary>
    Close,

    /// <summary>Copies the final states of some messages, with the payloads that are missing.</summary>
    Messages,

    /// <summary>Copies some of the keys by which duplicates are detected.</summary>
    Fingerprints,

    /// <summary>Copies the counters and the times of publication.</summary>
    Counters,

    /// <summary>Stores a key with its value and its revision.</summary>
    Key,

    /// <summary>Puts all queues that have arrived in service, or prepares some of their messages for it.</summary>
    Open,

    /// <summary>Deletes a closed queue in the source, or some of its messages.</summary>
    Release,

    /// <summary>
    /// Deletes a copy that was not opened, or some of its messages. Later queues get higher numbers. From level 2 on, later changes of keys
    /// get higher revisions than the step's start.
    /// </summary>
    Discard,

    /// <summary>Opens all closed queues again, and deletes all copies that were not opened. Only while no split reaches the group.</summary>
    Revert,
}
