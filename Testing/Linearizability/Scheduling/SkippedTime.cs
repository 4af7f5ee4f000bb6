namespace Wetware.Linearizability.Scheduling;

/// <summary>The virtual time that a run has skipped while threads could run.</summary>
/// <param name="ToTimers">The sum of its jumps to distant timers.</param>
/// <param name="BetweenCalls">The sum of its idle times before calls.</param>
/// <param name="HasTimedOut">Whether a timeout has expired by a skip or after one.</param>
/// <param name="HasStalledCall">Whether one thread was idle while another was in the middle of a call.</param>
internal readonly record struct SkippedTime(TimeSpan ToTimers, TimeSpan BetweenCalls, bool HasTimedOut, bool HasStalledCall)
{
    public TimeSpan Total => ToTimers + BetweenCalls;
}
