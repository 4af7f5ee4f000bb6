namespace Wetware.Linearizability.Scheduling;

internal enum StepKind
{
    /// <summary>The thread runs the instruction at the site.</summary>
    Access,

    /// <summary>The thread is stopped before the instruction at the site.</summary>
    Preemption,

    /// <summary>The thread cannot continue.</summary>
    Wait,

    /// <summary>The clock jumps to the next timer.</summary>
    Time,

    /// <summary>The thread starts a call of the test.</summary>
    Invoke,

    /// <summary>The thread ends a call of the test.</summary>
    Return,

    /// <summary>The thread throws or rethrows the exception in <see cref="Step.Reference"/>.</summary>
    Throw,

    /// <summary>The thread starts a task, whose delegate is in <see cref="Step.Reference"/>.</summary>
    Start,
}

/// <summary>An entry of a run's trace.</summary>
/// <param name="Thread">Who did it.</param>
/// <param name="Origin">The thread whose work it continues, as after an await.</param>
/// <param name="Kind">What it did.</param>
/// <param name="Site">The place in the code.</param>
internal record struct Step(ControlledThread Thread, ControlledThread? Origin, StepKind Kind, SiteId Site)
{
    /// <summary>
    /// For an access, the number that was read or written. For Invoke and Return, the position of the call in the history. For Time, the
    /// ticks by which the clock has advanced.
    /// </summary>
    public long? Number { get; set; }

    /// <summary>The reference that was read or written, if <see cref="HasReference"/>; otherwise see <see cref="Kind"/>.</summary>
    public object? Reference { get; set; }

    public bool HasReference { get; set; }
}
