namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// What a <see cref="VirtualTimer"/> is for. The role decides whether virtual time may jump ahead to the timer while threads are ready to
/// run, which simulates a stall of those threads.
/// </summary>
internal enum TimerRole
{
    /// <summary>The timer starts work. Time may always jump to it.</summary>
    Callback,

    /// <summary>A sleep or a delay. Time may jump to it, unless the test's own function uses it to wait for its threads.</summary>
    Delay,

    /// <summary>
    /// The timer ends a wait. Time may jump to it, unless it guards against a hang: the test's own function or an assertion has set it, or
    /// it lasts a minute or more.
    /// </summary>
    Timeout,

    /// <summary>
    /// The timer guards against a hang, as the timeout of an <see cref="HttpClient"/> does. Time never jumps to it, or past it, while
    /// threads are ready to run.
    /// </summary>
    Guard,
}
