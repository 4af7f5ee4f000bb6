namespace Wetware.Linearizability.Scheduling;

/// <summary>Makes the choices of a <see cref="Scheduler"/>.</summary>
internal interface IStrategy
{
    /// <summary>Whether a thread that could continue is stopped before its next step.</summary>
    bool Preempts(ControlledThread thread);

    /// <summary>The position of the candidate that runs next. The first has waited longest.</summary>
    int Choose(ControlledThread previous, List<ControlledThread> candidates);
}
