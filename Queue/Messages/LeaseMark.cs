namespace Wetware.Queue.Messages;

/// <summary>
/// What the expiry of a lease means for its message. A consumer that crashes loses all its leases, but only one message may be the cause.
/// So an expiry counts as an attempt only if the consumer held no other message. Only <see cref="None"/> occurs at cluster level 1.
/// </summary>
/// <remarks>
/// Most crashes have no message as their cause. So from level 9 on, the first expiry only sets <see cref="DeliveryCount.HasExpired"/>, and
/// the second makes a suspect. Say a consumer holds messages 1 to 500, and 7 kills it. All 500 are leased together again, and 7 kills the
/// next consumer too. At level 9, each is then leased alone: 499 succeed in their first attempt, and 7 uses up its attempts. From level 10
/// on, they are leased in a <see cref="Cohort"/> at a time.
/// </remarks>
internal enum LeaseMark
{
    /// <summary>The message is not leased, or its consumer has not said what else it holds. An expiry counts as an attempt.</summary>
    None = 0,

    /// <summary>The message's consumer can hold others. An expiry counts as no attempt.</summary>
    Shared = 1,

    /// <summary>On a ready message, which cannot be shared: a consumer has returned it unhandled, so it goes to the front of its list.</summary>
    Returned = Shared,

    /// <summary>On a message that waits for earlier ones of its group: their consumer has it too. See <see cref="GroupRuns"/>.</summary>
    Lent = Shared,

    /// <summary>The message's consumer holds no other. An expiry counts as an attempt.</summary>
    Only = 2,

    /// <summary>
    /// Earlier leases have expired, so this message may have crashed its consumer. It is leased only with other suspects, and an expiry
    /// counts as an attempt if it was leased without any.
    /// </summary>
    Suspect = 3,
}
