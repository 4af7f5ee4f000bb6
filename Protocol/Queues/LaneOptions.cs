namespace Wetware.Protocol.Queues;

/// <summary>
/// The options of a queue with lanes: parts that each have their own rate limit, such as the hosts of a crawl. A message's group names its
/// lane, and the lanes are served in turn. Such a queue detects duplicates, and its limits count dedupe keys. A message without a dedupe
/// key continues the work of another message, and is always accepted.
/// </summary>
/// <param name="DelayMilliseconds">The initial delay between two leases of a lane.</param>
/// <param name="AcceptedMax">The maximum number of dedupe keys that a lane accepts; 0 for no limit.</param>
internal readonly record struct LaneOptions(uint DelayMilliseconds, ulong AcceptedMax);
