namespace Wetware.Protocol.Machines;

/// <summary>The first byte of the reply to a <see cref="MachineRequest"/>, and of the result of each command in it.</summary>
internal enum MachineStatus
{
    /// <summary>It was carried out.</summary>
    Ok = 0,

    /// <summary>The request is not valid, and had no effect.</summary>
    Malformed = 1,

    /// <summary>The command session, by which the machine recognizes retries, has ended. This attempt had no effect.</summary>
    SessionUnknown = 2,

    /// <summary>The request's number is too old: a later request of the session has overwritten the slot that kept its reply.</summary>
    SessionStale = 3,

    /// <summary>The machine has no version yet. The request had no effect.</summary>
    NotStarted = 4,

    /// <summary>
    /// Too many messages that the machine has published have not yet been passed on to their queues. The request had no effect.
    /// </summary>
    OutboxFull = 5,

    /// <summary>The machine has rejected the command, or failed to answer the query. The reason follows in UTF-8.</summary>
    Rejected = 6,

    /// <summary>The reply or answer exceeds its limit, and is left out. A command has taken effect.</summary>
    TooLarge = 7,

    /// <summary>The command needs a version that the group has not switched to, and had no effect.</summary>
    VersionTooNew = 8,

    /// <summary>The idempotency key belongs to another command. This one had no effect.</summary>
    KeyReused = 9,

    /// <summary>The machine has no room for another idempotency key. The command had no effect.</summary>
    KeysFull = 10,
}
