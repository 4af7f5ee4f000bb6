using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>
/// Checks a state machine's timers by letting time pass without commands. A timer may repeat for ever, but not so fast that its entries
/// fill the log.
/// </summary>
internal static class TimerCheck
{
    /// <summary>The number of ticks (entries that fire timers) over which the average period of timers is measured.</summary>
    private const int WindowTicks = 50;

    /// <summary>The number of ticks after which timers that still fire count as endless.</summary>
    private const int TicksMax = 10_000;

    /// <summary>
    /// The shortest average period at which timers may keep firing for ever. Faster timers are a defect if they never stop.
    /// </summary>
    private const int PeriodMillisecondsMin = 10;

    /// <param name="journal">The log of a finished run. The check starts from the state after its last entry.</param>
    /// <param name="mustEnd">Whether timers must eventually stop, even if they repeat slowly enough.</param>
    public static Defect? FindDefect(Journal journal, bool mustEnd)
    {
        var core = journal.IsNear(journal.Reference.NextDue) ? journal.Rebuild(journal.Steps.Count - 1) : null;
        for (var (ticks, from) = (1, core?.NextDue); core is not null && journal.IsNear(core.NextDue); ticks++)
        {
            try
            {
                LogEntry.Tick(core, core.NextDue).ApplyTo(core);
            }
            catch (MachineStoppedException failure)
            {
                return Defect.Of(SimulationProblem.MachineFailed, $"a timer threw: {failure.Message}", failure.InnerException);
            }

            if (ticks % WindowTicks > 0 || core.NextDue == 0)
            {
                continue;
            }

            var period = ((double)core.NextDue - from) / WindowTicks;
            if (period >= PeriodMillisecondsMin && !mustEnd)
            {
                return null;
            }

            if (period <= 0 || ticks == TicksMax)
            {
                var pace =
                    period <= 0
                        ? "OnTimer keeps setting a time that has already come"
                        : $"after {ticks} entries without a command, it still fires every {period:0} ms";
                return Defect.Of(SimulationProblem.EndlessTimer, $"a timer never stops: {pace}");
            }

            from = core.NextDue;
        }

        return null;
    }
}
