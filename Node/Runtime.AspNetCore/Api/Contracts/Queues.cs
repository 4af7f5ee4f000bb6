using System.ComponentModel;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>The options of a queue, with the names of <c>ww queue create</c>.</summary>
internal sealed record QueueSettings
{
    [Description("Whether each message has a key, and each key is accepted once.")]
    public bool? Dedupe { get; init; }

    [Description("Like dedupe, but each key is forgotten after this time.")]
    public TimeSpan? DedupeFor { get; init; }

    [Description("The deliveries without an ack after which a message is dead.")]
    public uint? Attempts { get; init; }

    [Description("The queue to which dead messages move.")]
    public string? DeadLetters { get; init; }

    [Description("The number of messages that the queue accepts in its life.")]
    public ulong? Accepted { get; init; }

    [Description("The number of messages at which the queue is full.")]
    public ulong? Messages { get; init; }

    [Description("The size at which the queue is full, such as 64MiB.")]
    public ByteSize? Bytes { get; init; }

    [Description("Whether a full queue drops its oldest messages instead of refusing new ones.")]
    public bool? DropOldest { get; init; }

    [Description("The time after which messages are removed, whatever their state.")]
    public TimeSpan? Retention { get; init; }

    [Description("The most messages that are leased at the same time, to all consumers together.")]
    public uint? Concurrency { get; init; }

    [Description("The most leases that start in a period, for all consumers together.")]
    public uint? Rate { get; init; }

    [Description("The period of rate. The default is a second.")]
    public TimeSpan? RatePeriod { get; init; }

    [Description("1 to 128. Several are spread over the placement groups.")]
    public byte? Partitions { get; init; }

    public static QueueSettings Of(QueueOptions options, int partitions) =>
        new()
        {
            Dedupe = options.Dedupe,
            DedupeFor = options.DedupeMilliseconds > 0 ? TimeSpan.FromMilliseconds(options.DedupeMilliseconds) : null,
            Attempts = options.AttemptsMax > 0 ? options.AttemptsMax : null,
            DeadLetters = options.DeadLetters.Length > 0 ? options.DeadLetters : null,
            Accepted = options.AcceptedMax > 0 ? options.AcceptedMax : null,
            Messages = options.MessagesMax > 0 ? options.MessagesMax : null,
            Bytes = options.BytesMax > 0 ? new ByteSize(options.BytesMax) : null,
            DropOldest = options.DropsOldest,
            Retention = options.RetentionMilliseconds > 0 ? TimeSpan.FromMilliseconds(options.RetentionMilliseconds) : null,
            Concurrency = options.ConcurrencyMax > 0 ? options.ConcurrencyMax : null,
            Rate = options.RateMax > 0 ? options.RateMax : null,
            RatePeriod = options.RateMax > 0 ? TimeSpan.FromMilliseconds(options.RatePeriodMilliseconds) : null,
            Partitions = (byte)partitions,
        };

    /// <summary>
    /// Applies a JSON merge patch (RFC 7396). Only the settings in <c>named</c>, the fields that the patch contains, are changed.
    /// </summary>
    public QueueSettings Merge(QueueSettings patch, IReadOnlySet<string> named) =>
        new()
        {
            Dedupe = named.Contains(nameof(Dedupe)) ? patch.Dedupe : Dedupe,
            DedupeFor = named.Contains(nameof(DedupeFor)) ? patch.DedupeFor : DedupeFor,
            Attempts = named.Contains(nameof(Attempts)) ? patch.Attempts : Attempts,
            DeadLetters = named.Contains(nameof(DeadLetters)) ? patch.DeadLetters : DeadLetters,
            Accepted = named.Contains(nameof(Accepted)) ? patch.Accepted : Accepted,
            Messages = named.Contains(nameof(Messages)) ? patch.Messages : Messages,
            Bytes = named.Contains(nameof(Bytes)) ? patch.Bytes : Bytes,
            DropOldest = named.Contains(nameof(DropOldest)) ? patch.DropOldest : DropOldest,
            Retention = named.Contains(nameof(Retention)) ? patch.Retention : Retention,
            Concurrency = named.Contains(nameof(Concurrency)) ? patch.Concurrency : Concurrency,
            Rate = named.Contains(nameof(Rate)) ? patch.Rate : Rate,

            // A patch that removes the rate removes its period too.
            RatePeriod =
                named.Contains(nameof(RatePeriod)) || (named.Contains(nameof(Rate)) && patch.Rate is null) ? patch.RatePeriod : RatePeriod,
        };

    public QueueOptions ToOptions() =>
        this switch
        {
            { Partitions: 0 or > PartitionedQueue.PartitionsMax } => throw Values.Invalid(
                $"'partitions' must be from 1 to {PartitionedQueue.PartitionsMax}"
            ),
            { Dedupe: false, DedupeFor: not null } => throw Values.Invalid("'dedupeFor' needs deduplication"),
            { DropOldest: true, Messages: null, Bytes: null } => throw Values.Invalid(
                "'dropOldest' needs 'messages' or 'bytes', which say when the queue is full"
            ),
            { RatePeriod: not null, Rate: null } => throw Values.Invalid(
                "'ratePeriod' needs 'rate', which says how many leases can start in it"
            ),
            { RatePeriod.TotalMilliseconds: < 1 or > uint.MaxValue } => throw Values.Invalid("'ratePeriod' must be from 1 ms to 49 days"),
            _ => new(
                Dedupe ?? (DedupeFor is not null),
                Values.Limit(Accepted, "accepted"),
                (uint)Values.Limit(Attempts, "attempts"),
                Values.Limit(Messages, "messages")
            )
            {
                BytesMax = Values.Limit(Bytes?.Bytes, "bytes"),
                DropsOldest = DropOldest ?? false,
                DeadLetters = DeadLetters ?? "",
                DedupeMilliseconds = QueueFailures.LongMilliseconds(Values.Limit(DedupeFor, "dedupeFor"), "the time for deduplication"),
                RetentionMilliseconds = QueueFailures.LongMilliseconds(Values.Limit(Retention, "retention"), "the retention"),
                ConcurrencyMax = (uint)Values.Limit(Concurrency, "concurrency"),
                RateMax = (uint)Values.Limit(Rate, "rate"),
                RatePeriodMilliseconds = (uint)RatePeriod.GetValueOrDefault().TotalMilliseconds,
            },
        };
}

/// <summary>A queue with the counts of all its partitions.</summary>
internal sealed record QueueSummary(
    string Name,
    QueueSettings Settings,
    IReadOnlyList<ulong> PlacementGroups,
    long Ready,
    long Delayed,
    long Leased,
    long Waiting,
    [property: Description("The dead letters, also those that have moved to a dead-letter queue.")] long Dead,
    long Accepted,
    long Acked,
    long Bytes
)
{
    public bool Paused { get; init; }

    [Description("The messages whose last attempt has failed, and that get another one.")]
    public long Retrying { get; init; }

    [Description("After a creation: why dead letters cannot move.")]
    public IReadOnlyList<string>? Warnings { get; init; }

    public static QueueSummary Of(string name, IReadOnlyList<QueueInfo> partitions)
    {
        return new(
            name,
            QueueSettings.Of(partitions[0].Options, partitions.Count),
            [.. partitions.Select(static one => one.Id.Group.Value).Distinct()],
            Sum(static stats => stats.Ready),
            Sum(static stats => stats.Delayed),
            Sum(static stats => stats.Leased),
            Sum(static stats => stats.Waiting),
            partitions.Sum(static one => (long)one.DeadLetterCount),
            Sum(static stats => stats.Accepted),
            Sum(static stats => stats.Acked),
            Sum(static stats => stats.Bytes)
        )
        {
            Paused = partitions.Any(static one => one.IsPaused),
            Retrying = partitions.Sum(static one => (long)one.RetryCount),
        };

        long Sum(Func<QueueStats, ulong> count) => partitions.Sum(one => (long)count(one.Stats));
    }
}

internal sealed record QueueList(IReadOnlyList<QueueSummary> Queues)
{
    [Description("The queues that are not listed, because a placement group does not answer.")]
    public IReadOnlyList<string>? Missing { get; init; }
}
