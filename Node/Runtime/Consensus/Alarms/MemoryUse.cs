namespace Wetware.Host.Consensus.Alarms;

/// <summary>The memory of a state machine, in bytes.</summary>
/// <param name="Needed">Its keys and the index of its messages.</param>
/// <param name="Packed">The lanes and backlogs of its queues, which are the frontiers of crawls.</param>
/// <param name="Held">All that it holds, with caches and free blocks.</param>
/// <param name="Replies">The replies that its command sessions keep.</param>
internal readonly record struct MemoryUse(long Needed, long Packed, long Held, long Replies);
