using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>What a consumer knows of one partition, or of its only queue.</summary>
internal sealed class PartitionState(int number)
{
    public int Number => number;

    /// <summary>Whether the consumer reads it.</summary>
    public bool IsAssigned { get; set; }

    /// <summary>Whether the last lease has left no ready message. Then only a poll, an ack or a publish leads to the next.</summary>
    public bool IsDrained { get; set; }

    /// <summary>Whether an ack that may have made a message ready has followed the last lease.</summary>
    public bool HasAcked { get; set; }

    /// <summary>Whether the last reply had suspects, or has announced them.</summary>
    public bool HasSuspects { get; set; }

    /// <summary>Whether the last reply that could tell has said that a limit on its concurrency or its rate is near.</summary>
    public bool IsNearLimit { get; set; }

    /// <summary>Whether its last command has failed.</summary>
    public bool HasOutage { get; set; }

    /// <summary>When it is tried again after a failure; null if it does not wait for that.</summary>
    public TimeSpan? RetryAt { get; set; }

    public bool IsPolling { get; set; }

    public bool IsCancellingPoll { get; set; }

    /// <summary>The number of its messages that are on their way back. A lease would overtake them, and break their order.</summary>
    public int Returning { get; set; }

    /// <summary>A bit for the channel of each lease in flight.</summary>
    public uint Channels { get; set; }

    /// <summary>The number of messages that its leases in flight ask for; 0 once the consumer has stopped waiting for them.</summary>
    public int Reserved { get; set; }

    public TimeSpan AskedAt { get; set; }

    public TimeSpan RepliedAt { get; set; }

    /// <summary>The most messages for the next lease, by slow start.</summary>
    public int Reach { get; set; } = ConsumerLimits.FirstLeaseMax;

    /// <inheritdoc cref="LeaseReply.Fitting"/>
    public int Fitting { get; set; } = QueueLimits.LeaseCountMax;

    /// <summary>Whether a command can be sent to it.</summary>
    public bool IsOpen => IsAssigned && RetryAt is null && Returning == 0;
}
