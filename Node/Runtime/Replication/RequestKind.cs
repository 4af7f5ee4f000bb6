namespace Wetware.Host.Replication;

/// <summary>The kinds of <see cref="GroupRequest"/>. The values are the numbers of the methods of <c>QueueService</c>.</summary>
internal enum RequestKind : byte
{
    Command = 0,
    Query = 1,
    AwaitReady = 2,

    /// <summary>
    /// Asks for changes of keys. With a wait time, the request only waits for a change and does not return it, because one change can wake
    /// many requests. Without a wait time, it returns the changes.
    /// </summary>
    AwaitChanges = 3,
    AwaitOffset = 4,

    /// <summary>A query that any replica answers from its local state, which may be out of date.</summary>
    StaleQuery = byte.MaxValue,
}
