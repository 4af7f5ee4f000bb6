namespace Wetware.Protocol.Queues;

/// <summary>How fast the messages of a lane are leased from now on.</summary>
/// <param name="Lane">The group of its messages.</param>
/// <param name="LeasesMax">Leases at a time. A lane starts with one, and gains at most one with each pace, unless it rests.
/// Zero keeps this limit and the delay.</param>
/// <param name="DelayMilliseconds">The time between the end of a lease and the next one. With a delay, there is one at a time.</param>
/// <param name="RestMilliseconds">The time from now on without a new lease.</param>
/// <param name="Counts">Added to the lane's counters, whose meaning the consumers define. The last is the lane's own.</param>
internal sealed record LaneRateLimit(ulong Lane, uint LeasesMax, uint DelayMilliseconds, uint RestMilliseconds = 0, ulong[]? Counts = null)
{
    /// <summary>Whether the consumers of the whole queue have paused, so that they need no turns; null for no change.</summary>
    public bool? IsPaused { get; init; }
}
