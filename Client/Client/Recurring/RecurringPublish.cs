namespace Wetware.Client;

/// <summary>A message that the cluster publishes on a schedule. It needs either <see cref="Cron"/> or <see cref="Interval"/>.</summary>
public sealed record RecurringPublish
{
    /// <summary>The name of the header in which each message carries the <see cref="Name"/>.</summary>
    public const string NameHeader = "ww-recurring";

    /// <summary>
    /// The header with the time for which a message was due, such as 2027-03-28T01:00:00.000Z. A manually triggered message does not have
    /// it.
    /// </summary>
    public const string OccurrenceHeader = "ww-occurrence";

    /// <summary>Its name in the cluster: 1 to 255 bytes of UTF-8.</summary>
    public required string Name { get; init; }

    /// <summary>The name of the queue. It can have partitions, and be in any placement group (shard).</summary>
    public required string Queue { get; init; }

    /// <summary>A cron expression with five fields, or six with the seconds first, or a macro such as <c>@daily</c>.</summary>
    public string? Cron { get; init; }

    /// <summary>
    /// The time between occurrences, at least a second. Occurrences fall on multiples of the interval since the Unix epoch, so an interval
    /// of one hour publishes on the hour.
    /// </summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>The time zone of <see cref="Cron"/>, such as "Europe/Berlin". The nodes must know it.</summary>
    public string TimeZone { get; init; } = "UTC";

    /// <summary>What becomes of occurrences that are over a minute late.</summary>
    public MissedRuns Missed { get; init; }

    /// <summary>The payload of each message. With the headers, at most 16 KiB.</summary>
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>Further headers of each message; none if null.</summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// The <see cref="PublishOptions.Group"/> of each message. If it is set, no two occurrences are handled at the same time.
    /// </summary>
    public string? Group { get; init; }

    /// <summary>
    /// Whether an occurrence is left out while an earlier message is neither acked nor dead, so that runs do not pile up in an outage. With
    /// a <see cref="Group"/>, any message of that group counts.
    /// </summary>
    public bool SkipWhileUnfinished { get; init; }
}
