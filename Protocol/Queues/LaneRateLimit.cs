namespace Wetware.Protocol.Queues;

/// <summary>How fast the messages of a lane (a part of a queue, such as one host of a crawl) are leased from now on.</summary>
/// <param name="Lane">The message group that identifies the lane.</param>
/// <param name="LeasesMax">
/// The maximum number of concurrent leases. A lane starts with one, and each update raises its limit by at most one, and not at all during
/// a pause that <c>RestMilliseconds</c> has set. Zero leaves this limit and the delay unchanged.
/// </param>
/// <param name="DelayMilliseconds">
/// The time between the end of a lease and the next one. With a delay, the lane has only one lease at a time.
/// </param>
/// <param name="RestMilliseconds">The time from now on without a new lease.</param>
/// <param name="Counts">
/// Added to the lane's counters, whose meaning the consumers define. The last value is ignored, because the lane uses that counter itself,
/// for the messages that it holds back.
/// </param>
internal sealed record LaneRateLimit(ulong Lane, uint LeasesMax, uint DelayMilliseconds, uint RestMilliseconds = 0, ulong[]? Counts = null)
{
    /// <summary>
    /// Whether the consumers of the whole queue have paused; null for no change. While they are paused, other queues' lanes for the same
    /// host do not wait for this queue to take its turn.
    /// </summary>
    public bool? IsPaused { get; init; }
}
