namespace Wetware.Linearizability.Scheduling;

/// <summary>The virtual time that a run has skipped while threads could run.</summary>
/// <param name="ToTimers">The sum of its jumps to distant timers.</param>
/// <param name="BetweenCalls">The sum of its idle times before calls.</param>
/// <param name="HasTimedOut">Whether a timeout has expired by a skip or after one.</param>
/// <param name="WithinCalls">The part of the idle times during which another thread was in the middle of a call.</param>
internal readonly record struct SkippedTime(TimeSpan ToTimers, TimeSpan BetweenCalls, bool HasTimedOut, TimeSpan WithinCalls)
{
    /// <summary>A stall that any real thread can have, and that changes a clock which counts milliseconds.</summary>
    public static TimeSpan Moment => TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// A stall that is also short, but during which a new second, minute, hour and day begin. A run that replays one lets
    /// <see cref="BeforeCrossing"/> pass before its first call.
    /// </summary>
    public static TimeSpan Crossing => TimeSpan.FromMilliseconds(4);

    public static TimeSpan BeforeCrossing => TimeSpan.FromDays(1) - (Crossing / 2);

    public TimeSpan Total => ToTimers + BetweenCalls;

    /// <summary>Whether so little was skipped that no test may assume less.</summary>
    public bool IsBrief => Total <= BriefMax && !HasTimedOut;

    /// <summary>Whether a call has stood still for longer than a test must expect.</summary>
    public bool HasStalledCall => WithinCalls > BriefMax;

    /// <summary>About one time slice of an operating system.</summary>
    private static TimeSpan BriefMax => TimeSpan.FromMilliseconds(20);
}
