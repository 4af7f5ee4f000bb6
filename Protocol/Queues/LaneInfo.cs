namespace Wetware.Protocol.Queues;

/// <summary>The state of a lane: a part of a queue with its own rate limit, such as the URLs of one host in a crawl.</summary>
/// <param name="Label">The first bytes of its first dedupe key; empty if it has none yet.</param>
/// <param name="Accepted">The number of dedupe keys that it has accepted.</param>
/// <param name="Open">The number of its messages in any state.</param>
/// <param name="Leased">The number of its leased messages.</param>
/// <param name="DelayMilliseconds">The time between two leases.</param>
/// <param name="RestsUntil">The earliest time of the next lease, in Unix milliseconds of the replicated clock.</param>
/// <param name="Counts">Its counters, whose meaning the consumers define, such as the numbers of fetched and failed pages.</param>
internal sealed record LaneInfo(
    byte[] Label,
    ulong Accepted,
    uint Open,
    uint Leased,
    uint DelayMilliseconds,
    ulong RestsUntil,
    ulong[] Counts
);
