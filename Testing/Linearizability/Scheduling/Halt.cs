namespace Wetware.Linearizability.Scheduling;

/// <summary>Why a <see cref="Scheduler"/> has returned to its caller.</summary>
internal enum Halt
{
    /// <summary>No thread can run, and no timer can change that.</summary>
    Idle,

    /// <summary>
    /// The threads have used up their budget of steps without any progress. Starting another call of the test counts as progress.
    /// </summary>
    Stalled,

    /// <summary>A thread waits in code that the scheduler does not control. The scheduler is of no further use.</summary>
    Stuck,
}
