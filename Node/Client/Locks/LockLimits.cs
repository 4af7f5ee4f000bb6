namespace Wetware.Client;

/// <summary>The limits of locks.</summary>
internal static class LockLimits
{
    /// <summary>Bytes of UTF-8 in a name. With the prefix and the id of a ticket, it fits into a key.</summary>
    public const int NameBytesMax = 512;

    /// <summary>Bytes of UTF-8 in the description of an owner. Each renewal writes it again.</summary>
    public const int OwnerBytesMax = 1024;

    /// <summary>How often a transaction is sent again because a renewal has overtaken it. Then it fails without effect.</summary>
    public const int ConditionRetriesMax = 32;

    /// <summary>With less, a single slow commit would end the lock.</summary>
    public static TimeSpan TimeToLiveMin => TimeSpan.FromSeconds(1);

    /// <summary>With more, nobody would wait for the lock of a dead holder.</summary>
    public static TimeSpan TimeToLiveMax => TimeSpan.FromDays(1);

    /// <summary>The longest finite wait, which a timer still supports.</summary>
    public static TimeSpan WaitMax => TimeSpan.FromDays(49);

    /// <summary>
    /// How long a caller waits for a release whose failure it ignores. The attempt continues, and then the ticket expires.
    /// </summary>
    public static TimeSpan ReleaseWaitMax => TimeSpan.FromSeconds(5);

    /// <summary>The delay before a failed renewal or watch is tried again.</summary>
    public static TimeSpan RetryDelay => TimeSpan.FromMilliseconds(100);

    /// <summary>With more, a timer could not add it to the longest wait.</summary>
    public static TimeSpan TimeoutMax => TimeSpan.FromHours(1);
}
