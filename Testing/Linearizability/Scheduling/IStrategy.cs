namespace Wetware.Linearizability.Scheduling;

/// <summary>Makes the choices of a <see cref="Scheduler"/>.</summary>
internal interface IStrategy
{
    /// <summary>The overtaken tick that must not even begin before the timer which has overtaken it; null for none.</summary>
    Overtaking? LateTick => null;

    /// <summary>Whether a thread that could continue is stopped before its next step.</summary>
    bool Preempts(ControlledThread thread);

    /// <summary>
    /// Whether virtual time jumps ahead to a timer that is not nearly due, although the thread that ran last or the candidates are ready to
    /// run.
    /// </summary>
    bool Jumps(ControlledThread previous, List<ControlledThread> candidates) => false;

    /// <summary>How much time passes before a thread's next call, so that what the code has stored can expire.</summary>
    TimeSpan IdleTime(ControlledThread thread) => TimeSpan.Zero;

    /// <summary>The index in <c>candidates</c> of the thread that runs next. The first candidate has waited longest.</summary>
    int Choose(ControlledThread previous, List<ControlledThread> candidates);
}
