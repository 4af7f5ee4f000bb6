namespace Wetware.Queue;

/// <summary>
/// Whether a queue is in service, or is being moved to another Raft group by a split. Invariant: a queue that is not in service leases
/// nothing and runs no timers.
/// </summary>
internal enum QueuePhase
{
    Serving,

    /// <summary>A split is taking it to another group.</summary>
    Leaving,

    /// <summary>A split is copying it to this group. Its messages and counters may not be consistent yet.</summary>
    Arriving,
}
