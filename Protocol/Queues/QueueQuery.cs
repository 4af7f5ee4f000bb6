using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>A query, which changes nothing and needs no log entry.</summary>
internal sealed record QueueQuery
{
    private QueueQuery(QueryKind kind) => Kind = kind;

    /// <summary>The kind of the query.</summary>
    public QueryKind Kind { get; }

    /// <summary>The name for Find.</summary>
    public string Name { get; private init; } = "";

    /// <summary>The queue for Stats and Scan.</summary>
    public QueueId Queue { get; private init; }

    /// <summary>The first offset for Scan, or the first revision for Changes.</summary>
    public ulong From { get; private init; }

    /// <summary>The largest number of messages for Scan.</summary>
    public int Count { get; private init; }

    /// <summary>The limit on the bytes that Scan, List or Changes returns; 0 for <c>QueueLimits.ScanBytesMax</c>.</summary>
    public int BytesMax { get; private init; }

    /// <summary>The earliest time of publication for Scan, in Unix milliseconds.</summary>
    public ulong Since { get; private init; }

    /// <summary>Whether Scan returns dead messages only.</summary>
    public bool DeadOnly { get; private init; }

    /// <summary>Whether a scan for dead messages also returns the dead letters that other queues have moved to this one.</summary>
    internal bool IncludesLetters { get; init; }

    /// <summary>The index that Scan reads. <see cref="From"/> is then a position in it, or the number of a message group.</summary>
    internal ScanIndex Index { get; private init; }

    /// <summary>The key for Get, or the key prefix for List and Changes.</summary>
    public ReadOnlyMemory<byte> Key { get; private init; }

    /// <summary>For List, the key after which the listing starts.</summary>
    public ReadOnlyMemory<byte> After { get; private init; }

    /// <summary>Whether List returns the reserved keys, which only nodes use, instead of the clients' keys.</summary>
    public bool IsReserved { get; private init; }

    /// <summary>Whether a replica answers from its own state, without a quorum. The answer can be out of date.</summary>
    public bool IsStale { get; init; }

    /// <summary>The keys whose bytes a Queues query counts. Each pattern is a whole key, or a prefix followed by a star.</summary>
    internal IReadOnlyList<string> KeyPatterns { get; init; } = [];

    /// <summary>
    /// For a lock's waiter: the fencing token of its ticket (its key in the lock's queue), and a number of predecessors. List may then omit
    /// all tickets except that one and those predecessors. Changes may omit all changes while the ticket still has that many predecessors.
    /// </summary>
    internal (ulong Token, ushort Ahead) Window { get; init; }

    /// <summary>Returns all queues with their counts.</summary>
    public static QueueQuery Queues { get; } = new(QueryKind.Queues);

    /// <summary>Returns the query for the keys or queues of a placement group (shard).</summary>
    public QueueQuery In(GroupId group) => group == Queue.Group ? this : this with { Queue = Queue with { Group = group } };

    /// <summary>Finds a queue by its name.</summary>
    public static QueueQuery Find(string name) => new(QueryKind.Find) { Name = name };

    /// <summary>Returns the counts of a queue.</summary>
    public static QueueQuery Stats(QueueId queue) => new(QueryKind.Stats) { Queue = queue };

    /// <summary>Returns the messages from an offset on, in any state, in the order of their offsets.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="from">The first offset.</param>
    /// <param name="count">The largest number of messages, up to <see cref="QueueLimits.ScanCountMax"/>.</param>
    /// <param name="bytesMax">The largest number of payload bytes; 0 for <see cref="QueueLimits.ScanBytesMax"/>. The first message is
    /// returned whatever its size.</param>
    /// <param name="deadOnly">Whether to return dead messages only.</param>
    /// <param name="since">Skips messages that were published before this time, in Unix milliseconds. Some from shortly before it can be
    /// returned.</param>
    public static QueueQuery Scan(QueueId queue, ulong from, int count, int bytesMax = 0, bool deadOnly = false, ulong since = 0) =>
        new(QueryKind.Scan)
        {
            Queue = queue,
            From = from,
            Count = count,
            BytesMax = bytesMax,
            DeadOnly = deadOnly,
            Since = since,
        };

    /// <summary>Returns the value of a key.</summary>
    public static QueueQuery Get(ReadOnlyMemory<byte> key) => new(QueryKind.Get) { Key = key };

    /// <summary>Returns the keys with a prefix in the order of their bytes.</summary>
    /// <param name="prefix">The start of the keys; empty for all.</param>
    /// <param name="after">The last key of the previous answer; empty for the first.</param>
    /// <param name="bytesMax">The largest number of bytes; 0 for <see cref="QueueLimits.ScanBytesMax"/>. The first key is returned whatever
    /// its size.</param>
    /// <param name="isReserved">Whether to return the reserved keys, which only nodes use, instead of the clients' keys.</param>
    public static QueueQuery List(
        ReadOnlyMemory<byte> prefix,
        ReadOnlyMemory<byte> after = default,
        int bytesMax = 0,
        bool isReserved = false
    ) =>
        new(QueryKind.List)
        {
            Key = prefix,
            After = after,
            BytesMax = bytesMax,
            IsReserved = isReserved,
        };

    /// <summary>Returns the changes of keys with a prefix. The changes of one revision are never split across answers.</summary>
    /// <param name="prefix">The start of the keys; empty for all.</param>
    /// <param name="from">The first revision, at least 1.</param>
    /// <param name="bytesMax">The number of bytes after which the answer ends; 0 for <see cref="QueueLimits.ScanBytesMax"/>.</param>
    public static QueueQuery Changes(ReadOnlyMemory<byte> prefix, ulong from, int bytesMax = 0) =>
        new(QueryKind.Changes)
        {
            Key = prefix,
            From = from,
            BytesMax = bytesMax,
        };

    /// <summary>Returns the counts of a queue with lanes (parts with their own rate limits), and some of its largest lanes.</summary>
    internal static QueueQuery Lanes(QueueId queue, int count, ReadOnlyMemory<byte> key = default) =>
        new(QueryKind.Lanes)
        {
            Key = key,
            Queue = queue,
            Count = count,
        };

    /// <summary>Returns messages from a position of an index on. <c>source</c> is for <see cref="ScanIndex.Received"/>.</summary>
    internal static QueueQuery ScanOf(ScanIndex index, QueueId queue, ulong from, int count, string source = "") =>
        Scan(queue, from, count) with
        {
            Index = index,
            Name = source,
        };
}
