using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Finds timers that commands have set, and that repeat for ever without an effect, however slowly. Each jump of the clock is twice as long
/// as the previous one, so a timer that only polls for a distant deadline reaches it, and is not reported.
/// </summary>
internal static class TimerLeaks
{
    /// <summary>
    /// The number of endless timers without an effect that are accepted as periodic jobs. More suggest a leak of one timer for each key.
    /// None is accepted if the user's model has timers, and all of those have ended.
    /// </summary>
    private const int JobsMax = 2;

    /// <summary>
    /// A timer is leaked if this many final jumps of the clock, which span decades, neither change the state nor publish.
    /// </summary>
    private const int IdleTicksMin = 4;

    public static Defect? FindDefect(Journal journal)
    {
        var allowed = journal.HasModelEnded ? 0 : JobsMax;
        if (journal.Reference.TimerCount <= allowed)
        {
            return null;
        }

        allowed += journal.Rebuild(0).TimerCount;
        var (core, idle) = (journal.Rebuild(journal.Steps.Count - 1), 0);
        var state = MachineCapture.StateOf(core);
        for (var step = 1000UL; core.TimerCount > allowed && journal.IsNear(core.NextDue + step); step *= 2)
        {
            var (before, counts) = (state, (core.Unpublished.Count, core.TimerCount));
            try
            {
                LogEntry.Tick(core, Math.Max(core.NextDue, core.Clock) + step).ApplyTo(core);
            }
            catch (MachineStoppedException)
            {
                // A machine may fail after a jump of years without being wrong. TimerCheck reports failures at the usual pace.
                return null;
            }

            state = MachineCapture.StateOf(core);
            idle = counts == (core.Unpublished.Count, core.TimerCount) && state.AsSpan().SequenceEqual(before) ? idle + 1 : 0;
        }

        return core.TimerCount > allowed && idle >= IdleTicksMin
            ? Defect.Of(
                SimulationProblem.EndlessTimer,
                $"a timer never stops: decades after the last command, {core.TimerCount} still repeat without changing the state or publishing"
                    + $"{(journal.HasModelEnded ? ", and the model has none" : "")}; if they are periodic jobs, set TimersMustEnd to false"
            )
            : null;
    }
}
