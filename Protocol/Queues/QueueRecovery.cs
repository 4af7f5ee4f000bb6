namespace Wetware.Protocol.Queues;

/// <summary>
/// The restores and recoveries of a queue, from cluster level 5 on. Each can lose the newest
/// messages, whose offsets are then given out again.
/// </summary>
/// <param name="Count">The number of restores and recoveries. Store it beside an offset that you keep outside the cluster.</param>
/// <param name="ReusedFrom">The first offset that the queue has given out after the last restore or recovery.</param>
public readonly record struct QueueRecovery(uint Count, ulong ReusedFrom)
{
    /// <summary>Whether a reader can continue without missing a message.</summary>
    /// <param name="next">The offset after the last message that it has read.</param>
    /// <param name="count">The <see cref="Count"/> from before it read that message.</param>
    public bool CanResume(ulong next, uint count) => count == Count || (count + 1 == Count && next <= ReusedFrom);
}
