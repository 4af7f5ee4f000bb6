namespace Wetware.Client;

/// <summary>The limits of locks.</summary>
internal static class LockLimits
{
    /// <summary>
    /// The maximum UTF-8 bytes in a lock's name. The name must fit into a key, together with a prefix and the id of a ticket (a holder's or
    /// waiter's entry).
    /// </summary>
    public const int NameBytesMax = 512;

    /// <summary>The maximum UTF-8 bytes in the description of a lock's owner. It is small because each renewal writes it again.</summary>
    public const int OwnerBytesMax = 1024;

    /// <summary>
    /// The maximum number of times that a transaction is resent because a renewal changed the revision of a lock that it requires. Beyond
    /// it, the transaction fails without effect.
    /// </summary>
    public const int ConditionRetriesMax = 32;

    /// <summary>The shortest time to live. With less, a single slow commit would end the lock.</summary>
    public static TimeSpan TimeToLiveMin => TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live. A crashed holder blocks the lock for this long, so a longer time would be useless.</summary>
    public static TimeSpan TimeToLiveMax => TimeSpan.FromDays(1);

    /// <summary>The longest finite wait, which a timer still supports.</summary>
    public static TimeSpan WaitMax => TimeSpan.FromDays(49);

    /// <summary>
    /// How long a caller waits for a best-effort release. The release continues in the background; if it fails, the ticket expires.
    /// </summary>
    public static TimeSpan ReleaseWaitMax => TimeSpan.FromSeconds(5);

    /// <summary>The delay before a failed renewal or watch is tried again.</summary>
    public static TimeSpan RetryDelay => TimeSpan.FromMilliseconds(100);

    /// <summary>The longest timeout option. It is added to the longest wait, and the sum must still fit into a timer.</summary>
    public static TimeSpan TimeoutMax => TimeSpan.FromHours(1);
}
