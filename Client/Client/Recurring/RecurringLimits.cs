namespace Wetware.Client;

/// <summary>The limits of recurring publishes.</summary>
internal static class RecurringLimits
{
    /// <summary>
    /// The maximum number of recurring publishes in a cluster. Further ones are refused, because the leader keeps a timer for each.
    /// </summary>
    public const int RecurringPublishesMax = 4_096;

    /// <summary>
    /// The most bytes of a payload with its headers. Each occurrence writes them again, when it updates the stored progress.
    /// </summary>
    public const int RecurringMessageBytesMax = 16 << 10;

    /// <summary>The most bytes in the name, the cron expression, the time zone and the message group, each.</summary>
    public const int RecurringTextBytesMax = 255;

    /// <summary>The shortest interval. Each occurrence is a commit, and cron expressions have no finer unit.</summary>
    public static TimeSpan IntervalMin => TimeSpan.FromSeconds(1);

    /// <summary>The longest interval. It equals the longest delay of a message.</summary>
    public static TimeSpan IntervalMax => TimeSpan.FromDays(36_500);
}
