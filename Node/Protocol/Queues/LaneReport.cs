namespace Wetware.Protocol.Queues;

/// <summary>The lanes of a queue.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Accepted">The keys that they have accepted.</param>
/// <param name="Counts">The sums of their counters.</param>
/// <param name="Largest">Those with the most messages, then those with the most keys.</param>
/// <param name="IsKnown">Whether the queue has accepted the key of the query.</param>
/// <param name="HasIdle">Whether a lane without a lease is due.</param>
internal sealed record LaneReport(uint Count, ulong Accepted, ulong[] Counts, LaneInfo[] Largest, bool IsKnown, bool HasIdle);
