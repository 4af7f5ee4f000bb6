namespace Wetware.Queue.Messages;

/// <summary>
/// What the expiry of a lease means for its message. A consumer that crashes loses all its leases, but only one message may be the cause.
/// So an expiry counts as an attempt only if the message was alone. Only <see cref="None"/> occurs at cluster level 1.
/// </summary>
internal enum LeaseMark
{
    /// <summary>The message is not leased, or its consumer has not said what else it holds. An expiry counts as an attempt.</summary>
    None = 0,

    /// <summary>The message's consumer can hold others. An expiry counts as no attempt, and makes the message a suspect.</summary>
    Shared = 1,

    /// <summary>The message's consumer holds no other. An expiry counts, and makes it a suspect.</summary>
    Only = 2,

    /// <summary>A lease has expired, so it may have killed its consumer. It is leased alone, and each expiry counts.</summary>
    Suspect = 3,
}
