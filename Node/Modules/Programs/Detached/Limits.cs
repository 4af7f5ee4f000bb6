namespace Wetware.Host.Services.Detached;

/// <summary>The limits of detached programs, which the cluster stores and keeps running.</summary>
internal static class Limits
{
    /// <summary>
    /// The most instances of programs in a cluster. Each node reads the state of all of them at every <c>Round</c> interval. Further
    /// programs are refused.
    /// </summary>
    public const int InstancesMax = 1_024;

    /// <summary>
    /// The maximum size in bytes of a program's name, so that it still fits the registry of processes with an instance's suffix, such as
    /// "/3". Longer ones are refused.
    /// </summary>
    public const int NameBytesMax = 200;

    /// <summary>
    /// The maximum size in bytes of a stored specification, so that the specifications of all programs fit into one answer. Larger ones are
    /// refused.
    /// </summary>
    public const int SpecBytesMax = 16 << 10;

    /// <summary>The number of most recent bytes of an instance's output that its node keeps. Older output is dropped.</summary>
    public const int OutputBytesMax = 64 << 10;

    /// <summary>The number of nodes that store a copy of a program's WebAssembly module.</summary>
    public const int ModuleReplicas = 3;

    /// <summary>After this many short runs or failed starts in a row, the program gets a health condition.</summary>
    public const int FailuresMax = 3;

    /// <summary>
    /// The most health conditions about programs, because each status report carries all of them. 'ww program ls' shows the other programs.
    /// </summary>
    public const int ConditionsMax = 16;

    /// <summary>The delay before an instance is restarted after its first failure. It doubles with each further failure.</summary>
    public static TimeSpan BackoffMin => TimeSpan.FromMilliseconds(100);

    /// <summary>The longest delay before a program whose run has ended is restarted.</summary>
    public static TimeSpan BackoffMax => TimeSpan.FromSeconds(30);

    /// <summary>
    /// The longest delay before a failed start is retried. It is shorter than <c>BackoffMax</c>, because a failed start costs little.
    /// </summary>
    public static TimeSpan BlockedBackoffMax => TimeSpan.FromSeconds(5);

    /// <summary>A run that lasts this long resets the count of failures, and so the restart delay.</summary>
    public static TimeSpan StableAfter => TimeSpan.FromSeconds(10);

    /// <summary>
    /// An instance that waits longer than this for a node to start it gets a health condition. An ordinary restart of its node takes less
    /// time, and so raises none.
    /// </summary>
    public static TimeSpan PendingMax => TimeSpan.FromSeconds(30);

    /// <summary>
    /// The interval at which a node with detached programs reads their state from its replica. A failover can take this much longer.
    /// </summary>
    public static TimeSpan Round => TimeSpan.FromMilliseconds(200);

    /// <summary>The interval of background work that is not urgent, such as deleting what removed programs leave behind.</summary>
    public static TimeSpan Upkeep => TimeSpan.FromSeconds(5);
}
