namespace Wetware.Protocol.Queues;

/// <summary>The counts of a queue.</summary>
public readonly record struct QueueStats
{
    /// <summary>Messages that can be leased.</summary>
    public ulong Ready { get; init; }

    /// <summary>Messages that become ready later.</summary>
    public ulong Delayed { get; init; }

    /// <summary>Messages that are leased.</summary>
    public ulong Leased { get; init; }

    /// <summary>Messages that have used all their attempts, and have stayed in this queue. See <see cref="QueueInfo.DeadLetterCount"/>.</summary>
    public ulong Dead { get; init; }

    /// <summary>The total number of accepted messages.</summary>
    public ulong Accepted { get; init; }

    /// <summary>The total number of acked messages.</summary>
    public ulong Acked { get; init; }

    /// <summary>
    /// The total number of messages that were removed without an ack: dropped, purged, expired or moved to another queue.
    /// </summary>
    public ulong Dropped { get; init; }

    /// <summary>Messages that were rejected because their dedupe key had been accepted before.</summary>
    public ulong Duplicates { get; init; }

    /// <summary>Messages that were rejected because the queue had reached its limit of accepted messages.</summary>
    public ulong Refused { get; init; }

    /// <summary>Leases that expired.</summary>
    public ulong Expired { get; init; }

    /// <summary>Leases that were nacked.</summary>
    public ulong Nacked { get; init; }

    /// <summary>Bytes of the payloads and headers of all messages.</summary>
    public ulong Bytes { get; init; }

    /// <summary>
    /// When the oldest message was published, in Unix milliseconds; 0 if there is none. The value can be too early by up to a second, or by
    /// up to a hundredth of the message's age.
    /// </summary>
    public ulong Oldest { get; init; }

    /// <summary>Messages that wait for earlier messages of their message group.</summary>
    public ulong Waiting { get; init; }

    /// <summary>Messages that still need work: the ready, delayed, leased and waiting ones.</summary>
    public ulong Open => Ready + Delayed + Leased + Waiting;
}
