namespace Wetware.Host.Consensus.Alarms;

/// <summary>The memory that the replicated state of one group uses, in bytes.</summary>
/// <param name="Needed">Its keys and the index of its messages.</param>
/// <param name="Packed">The queues that hold the known and waiting URLs of crawls (their frontiers).</param>
/// <param name="Held">Its total memory, including caches and free blocks.</param>
/// <param name="Replies">The replies that it keeps to answer the retries of clients.</param>
internal readonly record struct MemoryUse(long Needed, long Packed, long Held, long Replies)
{
    /// <summary>The number of messages that are leased or delayed, whose index entries cannot move to disk.</summary>
    public long Timed { get; init; }
}
