using Wetware.Queue.Messages;

namespace Wetware.Queue.Frontier;

/// <summary>
/// A lane of a queue: a sub-queue with its own limit on leases and its own delay between leases. Only <see cref="LaneSet"/> changes it.
/// Invariant: <see cref="Leased"/> is at most <see cref="Open"/>, the number of all messages in the lane.
/// </summary>
internal sealed class Lane(int number, MessageStore messages)
{
    /// <summary>The lane's number within its queue, counted from 1.</summary>
    public readonly int Number = number;

    /// <summary>The lane's ready messages.</summary>
    public readonly ReadyList Line = new(messages, prefersReturned: true);
    public LaneRecord Record;
    public uint Open;
    public uint Leased;

    /// <summary>The number of its messages that are still packed in blocks. They come after the ready ones.</summary>
    public uint Packed;

    /// <summary>The lane's contribution to the queue's digest (the hash of its replicated state).</summary>
    public ulong Hash;

    /// <summary>
    /// The sorted set that contains this lane: that of due lanes, which can be leased from at once, or that of resting lanes, which wait
    /// for a delay to end. Null if the lane has no message to lease or has reached its limit on leases.
    /// </summary>
    public SortedSet<Lane>? Place;

    /// <summary>
    /// Whether the lane has a message to lease. Held messages do not count, because they wait for the crawl's next round, which begins when
    /// only held messages are left in the queue.
    /// </summary>
    public bool HasMessage => Packed > Record.Counts[LaneRecord.Held] || Line.First != 0;
}
