namespace Wetware.Protocol.Queues;

/// <summary>The answer to a query.</summary>
internal sealed record QueueAnswer
{
    /// <summary>Ok, or why the query failed, such as Malformed or QueueUnknown.</summary>
    public QueueStatus Status { get; init; }

    /// <summary>The replicated clock, in Unix milliseconds.</summary>
    public ulong Clock { get; init; }

    /// <summary>The queue that Find found.</summary>
    public QueueInfo? Queue { get; init; }

    /// <summary>The counts that Stats returned.</summary>
    public QueueStats Stats { get; init; }

    /// <summary>The messages that Scan returned.</summary>
    public IReadOnlyList<ScannedMessage> Entries { get; init; } = [];

    /// <summary>The offset at which the next Scan continues.</summary>
    public ulong Next { get; init; }

    /// <summary>The queues that Queues returned.</summary>
    public IReadOnlyList<QueueInfo> Queues { get; init; } = [];

    /// <summary>The keys that Get or List found, or the changes.</summary>
    public IReadOnlyList<KeyValue> Keys { get; init; } = [];

    /// <summary>For Get and List, the current revision of the keys. For Changes, the revision at which the next query starts.</summary>
    public ulong Revision { get; init; }

    /// <summary>Whether List has no more keys.</summary>
    public bool IsLast { get; init; }

    /// <summary>For Stats, whether a pause or a limit keeps all ready messages from being leased.</summary>
    internal bool IsHeldBack { get; init; }

    /// <summary>For Queues, the bytes of the keys that the query has named, as quotas count them.</summary>
    internal ulong KeyBytes { get; init; }

    /// <summary>The lanes (a crawl's per-host parts of a queue) that a Lanes query returned, together with <see cref="Stats"/>.</summary>
    internal LaneReport? Lanes { get; init; }

    /// <summary>For Queues, the bytes of the dead letters that each dead-letter queue holds for each source queue.</summary>
    internal IReadOnlyList<(string Source, string Holder, ulong Bytes)> MovedLetters { get; init; } = [];

    /// <summary>For Scan, how often the queue was restored or recovered, and from which offset on it may have reused offsets.</summary>
    internal QueueRecovery Recovery { get; init; }

    /// <summary>
    /// For Scan, the earliest time of the replicated clock at which the message at its first offset can have been published; 0 if a release
    /// up to 0.9.0 has answered.
    /// </summary>
    internal ulong IssuedFrom { get; init; }

    /// <summary>For Stats and Scan, whether the queue is a <see cref="QueueTraits.Source"/>.</summary>
    internal bool IsSource { get; init; }

    /// <summary>For the scan of an index, its length; null if the index lacks messages, or the replica's release has none.</summary>
    internal ulong? Total { get; init; }

    /// <summary>For the scan of <see cref="ScanIndex.Dead"/>, the queues to which dead letters have moved, in the same group.</summary>
    internal IReadOnlyList<(string Name, ulong Count)> Holders { get; init; } = [];
}
