using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>The counts of a queue as metrics show them.</summary>
/// <param name="Queue">The name of the queue, or <see cref="Others"/>.</param>
/// <param name="Group">Its Raft group.</param>
/// <param name="Stats">Its counts. For several queues, these are sums, except that <c>Oldest</c> is the earliest of all.</param>
/// <param name="Usage">
/// Its use of memory and disk. For several queues, these are sums, except that the reader lag is the largest of all.
/// </param>
internal readonly record struct QueueSum(string Queue, GroupId Group, QueueStats Stats, QueueUsage Usage)
{
    /// <summary>
    /// The maximum number of queues that metrics report by name; the oldest queues are chosen. The others are counted together as
    /// <see cref="Others"/>.
    /// </summary>
    public const int NamedMax = 100;

    /// <summary>The name for all other queues.</summary>
    public const string Others = "_OTHER";

    /// <summary>The number of paused queues.</summary>
    public int Paused { get; init; }

    /// <inheritdoc cref="QueueInfo.Received"/>
    public ulong Received { get; init; }

    /// <summary>The messages by state. The dead ones include those that have moved to a dead-letter queue.</summary>
    public IEnumerable<(string State, ulong Count)> States =>
        [("ready", Stats.Ready), ("delayed", Stats.Delayed), ("leased", Stats.Leased), ("waiting", Stats.Waiting), ("dead", Stats.Dead)];

    /// <summary>The number of messages with each outcome since the queue was created.</summary>
    public IEnumerable<(string Outcome, ulong Count)> Outcomes =>
        [
            ("accepted", Stats.Accepted),
            ("duplicate", Stats.Duplicates),
            ("refused", Stats.Refused),
            ("acked", Stats.Acked),
            ("nacked", Stats.Nacked),
            ("expired", Stats.Expired),
            ("dropped", Stats.Dropped),
        ];

    /// <summary>Returns the counts for metrics: the first <c>NamedMax</c> queues by name, and all further queues summed as one.</summary>
    public static IEnumerable<QueueSum> Of(IReadOnlyList<QueueSum> queues)
    {
        var sums = new Dictionary<string, QueueSum>(StringComparer.Ordinal);
        foreach (var queue in queues)
        {
            var name = sums.Count < NamedMax ? queue.Queue : Others;
            sums[name] = sums.TryGetValue(name, out var sum)
                ? sum with
                {
                    Stats = Add(sum.Stats, queue.Stats),
                    Usage = Add(sum.Usage, queue.Usage),
                    Paused = sum.Paused + queue.Paused,
                    Received = sum.Received + queue.Received,
                }
                : queue with
                {
                    Queue = name,
                };
        }

        Invariant.Check(sums.Count <= NamedMax + 1);
        // Invariant: summing loses no message.
        Invariant.Check(queues.Sum(static queue => (long)queue.Stats.Open) == sums.Values.Sum(static sum => (long)sum.Stats.Open));
        return sums.Values;
    }

    /// <summary>Seconds since the oldest message was published; 0 if there is none.</summary>
    public double Age(DateTimeOffset now) =>
        Stats.Oldest == 0 ? 0 : Math.Max(0, (now.ToUnixTimeMilliseconds() - (long)Stats.Oldest) / 1000.0);

    private static QueueUsage Add(in QueueUsage one, in QueueUsage other) =>
        new(one.MemoryBytes + other.MemoryBytes, one.DiskBytes + other.DiskBytes, Math.Max(one.ReaderLag, other.ReaderLag))
        {
            IsStream = one.IsStream && other.IsStream,
        };

    private static QueueStats Add(in QueueStats one, in QueueStats other) =>
        new()
        {
            Ready = one.Ready + other.Ready,
            Delayed = one.Delayed + other.Delayed,
            Leased = one.Leased + other.Leased,
            Dead = one.Dead + other.Dead,
            Waiting = one.Waiting + other.Waiting,
            Accepted = one.Accepted + other.Accepted,
            Duplicates = one.Duplicates + other.Duplicates,
            Refused = one.Refused + other.Refused,
            Acked = one.Acked + other.Acked,
            Nacked = one.Nacked + other.Nacked,
            Expired = one.Expired + other.Expired,
            Dropped = one.Dropped + other.Dropped,
            Bytes = one.Bytes + other.Bytes,
            Oldest =
                one.Oldest == 0 ? other.Oldest
                : other.Oldest == 0 ? one.Oldest
                : Math.Min(one.Oldest, other.Oldest),
        };
}
