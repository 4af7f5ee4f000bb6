namespace Wetware.Protocol.Queues;

/// <summary>The lanes of a queue: parts that each have their own rate limit, such as the hosts of a crawl.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Accepted">The number of dedupe keys that they have accepted.</param>
/// <param name="Counts">The sums of their counters.</param>
/// <param name="Largest">The largest lanes, ordered by their number of messages, and then by their number of keys.</param>
/// <param name="IsKnown">Whether the queue has accepted the dedupe key that the query names.</param>
/// <param name="HasIdle">Whether some lane has no lease, and has a message that can be leased now.</param>
internal sealed record LaneReport(uint Count, ulong Accepted, ulong[] Counts, LaneInfo[] Largest, bool IsKnown, bool HasIdle);
