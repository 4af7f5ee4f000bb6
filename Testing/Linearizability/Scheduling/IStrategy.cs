namespace Wetware.Linearizability.Scheduling;

/// <summary>Makes the choices of a <see cref="Scheduler"/>.</summary>
internal interface IStrategy
{
    /// <summary>Whether a thread that could continue is stopped before its next step.</summary>
    bool Preempts(ControlledThread thread);

    /// <summary>Whether time jumps to a distant timer, although the previous thread or the candidates could run.</summary>
    bool Jumps(ControlledThread previous, List<ControlledThread> candidates) => false;

    /// <summary>The position of the candidate that runs next. The first has waited longest.</summary>
    int Choose(ControlledThread previous, List<ControlledThread> candidates);
}
