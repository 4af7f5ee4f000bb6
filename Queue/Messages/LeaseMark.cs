namespace Wetware.Queue.Messages;

/// <summary>
/// What the expiry of a lease means for its message. A consumer that crashes loses all its leases, but only one message may be the cause.
/// So an expiry counts as an attempt only if the consumer held no other message. Only <see cref="None"/> occurs at cluster level 1.
/// </summary>
internal enum LeaseMark
{
    /// <summary>The message is not leased, or its consumer has not said what else it holds. An expiry counts as an attempt.</summary>
    None = 0,

    /// <summary>The message's consumer can hold others. An expiry counts as no attempt, and marks the message as Suspect.</summary>
    Shared = 1,

    /// <summary>The message's consumer holds no other. An expiry counts as an attempt, and marks the message as Suspect.</summary>
    Only = 2,

    /// <summary>
    /// An earlier lease has expired, so this message may have crashed its consumer. It is leased alone, and each expiry counts as an
    /// attempt.
    /// </summary>
    Suspect = 3,
}
