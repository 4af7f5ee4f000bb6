namespace Wetware.Linearizability.Scheduling;

/// <summary>Learns which timers expire while a background loop is still going. Such a timer may overtake the loop's last tick before it.</summary>
/// <remarks>
/// A loop ticks every 100 ms, and a test waits 250 ms and then stops it. The loop's timer is set again when that wait ends, so the test does
/// not wait for the loop's end. On a real machine the ticks drift, and the wait can end in the middle of one. So later runs may end it while
/// the tick at 200 ms is preempted, but not the one at 100 ms. Work that a timer starts only once is never overtaken by this rule.
/// </remarks>
internal sealed class BackgroundLoops
{
    /// <summary>How many of the earliest timers are looked at when one fires.</summary>
    private const int TimersMax = 16;

    /// <summary>For the places of a timer that begins a tick and of a timer that has expired before the next tick, the time between ticks.</summary>
    private readonly Dictionary<(SiteId Tick, SiteId Other), TimeSpan> _periods = [];
    private readonly HashSet<SiteId> _fired = [];

    public void BeginRun() => _fired.Clear();

    /// <summary>The first of the timers is about to fire, in a run that has skipped no time.</summary>
    public void OnFiring(List<VirtualTimer> timers)
    {
        for (var at = 1; at < Math.Min(timers.Count, TimersMax); at++)
        {
            if (timers[at] is { IsGuard: false } loop && _fired.Contains(loop.Site))
            {
                _periods[(loop.Site, timers[0].Site)] = loop.Length;

                // A tick may itself wait for a timer, which then begins its last part.
                _periods[(loop.CauseSite ?? loop.Site, timers[0].Site)] = loop.Length;
            }
        }

        _fired.Add(timers[0].Site);
    }

    /// <summary>Whether the thread has begun to run the last tick of a loop before that timer.</summary>
    public bool IsInLastTick(ControlledThread thread, VirtualTimer next) =>
        thread is { IsDue: false, Cause: { IsGuard: false } tick }
        && _periods.TryGetValue((tick.Site, next.Site), out var period)
        && next.Due - tick.FiredAt <= period;
}
