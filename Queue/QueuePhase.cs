namespace Wetware.Queue;

/// <summary>
/// Whether a queue is in service. Invariant: the messages of another one are in no line and have no timer, so nothing changes them.
/// </summary>
internal enum QueuePhase
{
    Serving,

    /// <summary>A split is taking it to another group.</summary>
    Leaving,

    /// <summary>A split is bringing it here. Its parts may not fit together yet.</summary>
    Arriving,
}
