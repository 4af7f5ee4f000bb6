namespace Wetware.Wolverine;

/// <summary>The limits and periods of the transport.</summary>
internal static class TransportLimits
{
    /// <summary>The maximum that the client allows for a consumer's concurrent handlers, and also for its prefetched messages.</summary>
    public const int LeasesMax = 1_024;

    /// <summary>The maximum length of a queue's name in bytes, as the cluster requires. Topic names have the same limit.</summary>
    public const int NameBytesMax = 255;

    /// <summary>The range of visibility timeouts that a consumer accepts.</summary>
    public static readonly TimeSpan VisibilityMin = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="VisibilityMin"/>
    public static readonly TimeSpan VisibilityMax = TimeSpan.FromDays(1);

    /// <summary>How long a listener's start waits for a quorum. Then the host starts, and the listener keeps trying.</summary>
    public static readonly TimeSpan StartMax = TimeSpan.FromSeconds(30);

    /// <summary>The pause before a listener that has failed starts again.</summary>
    public static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(2);

    /// <summary>How long a reply queue outlives a process that has died, and how long it keeps a reply.</summary>
    public static readonly TimeSpan ReplyQueueLifetime = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How often a process renews the key that marks its reply queue as in use. The key survives three failed renewals in a row.
    /// </summary>
    public static readonly TimeSpan ReplyQueueRenewal = ReplyQueueLifetime / 5;

    /// <summary>
    /// How long a stopping process tries to delete its reply queue. If it fails, another process deletes the queue later.
    /// </summary>
    public static readonly TimeSpan ReplyQueueDeletionMax = TimeSpan.FromSeconds(3);
}
