namespace Wetware.Protocol.Queues;

/// <summary>The index that a scan reads, so that its cost does not depend on the length of the queue.</summary>
internal enum ScanIndex : byte
{
    /// <summary>The scan visits all messages.</summary>
    None = 0,

    /// <summary>The queue's dead messages and, if it has no limit on attempts, the dead letters that it has received.</summary>
    Dead = 1,

    /// <summary>The dead letters that have come from one source queue.</summary>
    Received = 2,

    /// <summary>The messages with a <see cref="PendingRetry"/>.</summary>
    Retries = 3,

    /// <summary>Returns no message. The length is 1 if a message group has one that is ready, delayed or leased.</summary>
    Group = 4,
}
