namespace Wetware.Linearizability.Scheduling;

/// <summary>How an instruction orders the memory accesses around it, in the memory model of .NET.</summary>
internal enum Ordering
{
    None,

    /// <summary>A volatile read.</summary>
    Acquire,

    /// <summary>A volatile write, or the exit of a lock.</summary>
    Release,

    /// <summary>The entry of a lock.</summary>
    Lock,

    /// <summary>An interlocked operation.</summary>
    Atomic,

    /// <summary>A barrier without an access.</summary>
    Fence,

    /// <summary>A barrier on all threads at once.</summary>
    ProcessFence,

    /// <summary>A call that synchronizes out of sight, as those of tasks, semaphores and concurrent collections do.</summary>
    Library,
}
