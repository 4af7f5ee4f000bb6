using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Hooks that give each simulated host its own clocks, and run the timers of its process in virtual time.</summary>
internal static class ClockHooks
{
    private static TimeSpan Uptime => OsProcess.Current.Computer.Uptime + Kernel.Current.ReadClock();

    [Hook("GetTimestamp")]
    public static long Nanoseconds() => Uptime.Ticks * TimeSpan.NanosecondsPerTick;

    [Hook("GetLowResolutionTimestamp")]
    public static long Milliseconds() => Uptime.Ticks / TimeSpan.TicksPerMillisecond;

    [Hook("GetSystemTimeAsTicks")]
    public static long UnixTime() => OsProcess.Current.Computer.UnixTimeAt(Kernel.Current.ReadClock()).Ticks;

    [Hook("TimerQueue::UpdateTimer(TimerQueueTimer,UInt32,UInt32)")]
    public static long Arm(object queue, object timer, uint due, uint period)
    {
        Disarm(queue, timer);
        var process = OsProcess.Current;
        var repeats = period is not (0 or uint.MaxValue);
        var isQueued = false;
        var armed = process.Kernel.Runtime.Timers[timer] = new(process.Kernel.Scheduler, Fire);
        armed.Change(TimeSpan.FromMilliseconds(due), TimeSpan.FromMilliseconds(repeats ? period : 0));
        return 1;

        void Fire()
        {
            if (!repeats || process.HasEnded)
            {
                Disarm(queue, timer);
            }

            // A paused process gets the timer's callback once, not once for each period that it misses.
            if (!isQueued || !process.IsPaused)
            {
                ThreadHooks.Queue(process, timer);
            }

            isQueued = process.IsPaused;
        }
    }

    [Hook("TimerQueue::DeleteTimer(TimerQueueTimer)")]
    public static void Disarm(object _, object timer)
    {
        if (Kernel.Current.Runtime.Timers.Remove(timer, out var armed))
        {
            armed.Dispose();
        }
    }
}
