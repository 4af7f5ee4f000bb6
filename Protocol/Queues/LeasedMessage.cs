namespace Wetware.Protocol.Queues;

/// <summary>A leased message.</summary>
/// <param name="Token">The token for acking, nacking and extending the lease.</param>
/// <param name="Attempts">
/// The number of attempts, including this one. A lease does not count if its consumer released it without using up an attempt.
/// </param>
/// <param name="Deadline">The end of the lease, in Unix milliseconds of the replicated clock.</param>
/// <param name="Payload">The payload.</param>
/// <param name="Headers">The encoded headers; empty for none.</param>
/// <param name="Priority">The priority.</param>
internal readonly record struct LeasedMessage(
    LeaseToken Token,
    uint Attempts,
    ulong Deadline,
    ReadOnlyMemory<byte> Payload,
    ReadOnlyMemory<byte> Headers = default,
    byte Priority = 0
)
{
    /// <summary>Whether payload and headers are left out, because they exceed <see cref="QueueLimits.InlineBytesMax"/>.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>
    /// Whether the message is a suspect: earlier leases have expired, so it may have crashed its consumer. While the consumer holds it, it
    /// should take no messages but those of the same reply, which are suspects too. Below cluster level 10, the reply has no others.
    /// </summary>
    internal bool IsAlone { get; init; }

    /// <summary>
    /// Whether nothing waits for the ack: the message is no suspect, it has no message group or the next message follows it, and its queue
    /// has no lanes and is less than half full and has no limit on its concurrency. Set only for a lease with
    /// <see cref="QueueCommand.ReportsBacklog"/>, from cluster level 10 on.
    /// </summary>
    internal bool AckCanWait { get; init; }

    /// <summary>Whether its queue limits the concurrency or the rate, so that it must start at once, or by <see cref="StartWithin"/>.</summary>
    internal bool IsLimited { get; init; }

    /// <summary>Whether nothing more can be leased, while other messages or publishers wait for leases like this one to end.</summary>
    internal bool IsAwaited { get; init; }

    /// <summary>Whether it is the next of the previous message's group, and may start only when that one has succeeded.</summary>
    internal bool Follows { get; init; }

    /// <summary>While the limits of its queue are far away: for how many milliseconds a prefetched message can wait. Otherwise 0.</summary>
    internal ushort StartWithin { get; init; }
}
