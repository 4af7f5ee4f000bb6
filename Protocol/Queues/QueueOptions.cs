namespace Wetware.Protocol.Queues;

/// <summary>
/// The options of a queue. From cluster level 2 on, an update can change all but
/// <see cref="Dedupe"/>.
/// </summary>
/// <param name="Dedupe">Whether every message has a dedupe key, and the queue accepts each key once.</param>
/// <param name="AcceptedMax">
/// The total number of messages that the queue accepts in its lifetime; 0 for no limit. Later messages are rejected.
/// </param>
/// <param name="AttemptsMax">The number of failed attempts after which a message is dead; 0 for no limit.</param>
/// <param name="MessagesMax">
/// The maximum number of messages in the queue at the same time; 0 for the cluster's own limit. At the limit, enqueueing fails, unless
/// <see cref="DropsOldest"/> is set.
/// </param>
public readonly record struct QueueOptions(bool Dedupe = false, ulong AcceptedMax = 0, uint AttemptsMax = 0, ulong MessagesMax = 0)
{
    private const uint RatePeriodDefault = 1_000;

    private readonly string? _deadLetters;

    /// <summary>0 for the default, so that options which state the default equal those that leave it out.</summary>
    private readonly uint _ratePeriod;

    /// <summary>The default options: no deduplication, and no limits of the queue's own.</summary>
    public static QueueOptions Default => default;

    /// <summary>The maximum bytes of payloads and headers in the queue at the same time; 0 for the cluster's own limit.</summary>
    public ulong BytesMax { get; init; }

    /// <summary>
    /// At its limits, whether the queue removes its oldest messages, whatever their state, instead of rejecting new ones.
    /// </summary>
    public bool DropsOldest { get; init; }

    /// <summary>
    /// Milliseconds after which messages are removed, whatever their state; 0 for never. They can stay up to a second longer, or up to a
    /// hundredth of this time.
    /// </summary>
    public ulong RetentionMilliseconds { get; init; }

    /// <summary>
    /// Milliseconds for which a queue with deduplication remembers each key; 0 for no limit. It may remember it for up to twice this time.
    /// </summary>
    public ulong DedupeMilliseconds { get; init; }

    /// <summary>
    /// The queue to which dead messages move; empty if they stay. They also stay while that queue does not exist, is full or requires
    /// dedupe keys.
    /// </summary>
    public string DeadLetters
    {
        get => _deadLetters ?? "";
        init => _deadLetters = value.Length == 0 ? null : value;
    }

    /// <summary>
    /// The maximum number of messages that are leased at the same time, by all consumers together; 0 for no limit.
    /// </summary>
    public uint ConcurrencyMax { get; init; }

    /// <summary>
    /// The maximum number of leases, by all consumers together, that start within any <see cref="RatePeriodMilliseconds"/>; 0 for no limit.
    /// They are spread over the period: about a tenth of them can start at once.
    /// </summary>
    public uint RateMax { get; init; }

    /// <summary>The period of <see cref="RateMax"/>. The default, which 0 also sets, is one second.</summary>
    public uint RatePeriodMilliseconds
    {
        get => _ratePeriod == 0 ? RatePeriodDefault : _ratePeriod;
        init => _ratePeriod = value == RatePeriodDefault ? 0 : value;
    }

    /// <summary>Whether it sets the concurrency, the rate or its period.</summary>
    internal bool HasLeaseLimits => (ConcurrencyMax | RateMax | _ratePeriod) != 0;

    internal bool HasPeriodWithoutRate => RateMax == 0 && _ratePeriod != 0;

    /// <summary>The options of its lanes (parts with their own rate limits, such as the hosts of a crawl); null if it has none.</summary>
    internal LaneOptions? Lanes { get; init; }

    /// <summary>Whether dedupe keys and waiting messages are in blocks on disk: <c>isPacked</c> in <c>queue.capnp</c>.</summary>
    internal bool IsPacked { get; init; }

    /// <summary>Whether the blocks with messages are compressed. The queues of crawls that an earlier release started are not.</summary>
    internal bool IsCompressed { get; init; }

    /// <summary>Returns these options with the concurrency and the rate of others.</summary>
    internal QueueOptions WithLeaseLimitsOf(in QueueOptions other) =>
        this with
        {
            ConcurrencyMax = other.ConcurrencyMax,
            RateMax = other.RateMax,
            RatePeriodMilliseconds = other.RatePeriodMilliseconds,
        };
}
