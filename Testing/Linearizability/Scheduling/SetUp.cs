namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// The phase of a run in which the object under test is created. A container of services takes a hundred times the steps of the calls that
/// follow, nearly all with nothing to race against. So set-up is quiet: its steps are not traced, not checked for races, and never
/// preempted.
/// </summary>
/// <remarks>
/// A constructor can still race with what it starts, as in <c>_ = Task.Run(Serve); _items = [];</c>. So the quiet ends for some steps when a
/// thread or a timer is added, and at each statement of the user's code while there is one.
/// </remarks>
internal sealed class SetUp
{
    /// <summary>The ordinary steps that follow each such event.</summary>
    private const int WatchedSteps = 100;

    private int _actors;
    private int _watchedSteps;
    private long _began;

    /// <summary>The steps of all set-ups that have ended.</summary>
    public long Steps { get; private set; }

    public bool IsUnderWay { get; private set; }

    /// <summary>Invariant: it does not change between the probes of a call's operands and the check of that call.</summary>
    public bool IsQuiet { get; private set; }

    /// <param name="steps">The scheduler's count.</param>
    public void Begin(long steps)
    {
        IsUnderWay = IsQuiet = true;
        _actors = 1;
        _began = steps;
    }

    /// <inheritdoc cref="Begin"/>
    public void End(long steps)
    {
        Steps += IsUnderWay ? steps - _began : 0;
        IsUnderWay = IsQuiet = false;
    }

    /// <summary>Call it before a step or a statement. Returns whether the quiet has ended.</summary>
    /// <param name="actors">The number of threads and timers.</param>
    /// <param name="isStatement">Whether a statement of the user's code begins.</param>
    public bool Interrupt(int actors, bool isStatement)
    {
        var mayRace = actors > (isStatement ? 1 : _actors);
        _actors = actors;
        if (!mayRace)
        {
            return false;
        }

        var wasQuiet = IsQuiet;
        IsQuiet = false;
        _watchedSteps = WatchedSteps;
        return wasQuiet;
    }

    /// <summary>Call it after a step that was not quiet. Returns whether the quiet has begun again.</summary>
    public bool Resume() => IsQuiet = IsUnderWay && --_watchedSteps <= 0;
}
