namespace Wetware.Protocol.Queues;

/// <summary>
/// The options of a queue with lanes. The group of a message names its lane. Lanes take turns, and each has its own pace. Such a queue
/// detects duplicates, and its limits count keys. A message without a key continues the work of another one, and is always accepted.
/// </summary>
/// <param name="DelayMilliseconds">The delay of a new lane.</param>
/// <param name="AcceptedMax">The number of keys that a lane accepts; 0 for no limit.</param>
internal readonly record struct LaneOptions(uint DelayMilliseconds, ulong AcceptedMax);
