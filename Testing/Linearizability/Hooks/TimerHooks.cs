using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>A <see cref="Timer"/> is never armed. It stands for a timer of the scheduler, and knows whether that is disposed.</summary>
internal static class TimerHooks
{
    [Replaces(typeof(PeriodicTimer))]
    public static PeriodicTimer NewPeriodicTimer(TimeSpan period) => new(period, ClockHooks.Callbacks);

    [Replaces(typeof(Timer))]
    public static Timer NewTimer(TimerCallback callback)
    {
        Timer? timer = null;
        return timer = NewTimer(_ => callback(timer), null, Timeout.Infinite, Timeout.Infinite);
    }

    [Replaces(typeof(Timer))]
    public static Timer NewTimer(TimerCallback callback, object? state, int due, int period) =>
        NewTimer(callback, state, due, (long)period);

    [Replaces(typeof(Timer))]
    public static Timer NewTimer(TimerCallback callback, object? state, uint due, uint period) =>
        NewTimer(callback, state, (int)due, (int)period);

    [Replaces(typeof(Timer))]
    public static Timer NewTimer(TimerCallback callback, object? state, long due, long period) =>
        NewTimer(callback, state, TimeSpan.FromMilliseconds(due), TimeSpan.FromMilliseconds(period));

    [Replaces(typeof(Timer))]
    public static Timer NewTimer(TimerCallback callback, object? state, TimeSpan due, TimeSpan period)
    {
        var timer = new Timer(callback, state, Timeout.Infinite, Timeout.Infinite);
        if (ControlledThread.Current?.Scheduler is { } scheduler)
        {
            var work = ThreadHooks.InContext(() => callback(state));
            scheduler.Attached[timer] = new VirtualTimer(
                scheduler,
                () =>
                {
                    if (IsAlive(timer))
                    {
                        scheduler.Queue(work);
                    }
                    else
                    {
                        scheduler.Timers.Remove((VirtualTimer)scheduler.Attached[timer]);
                    }
                },
                TimerRole.Callback
            );
        }

        Change(timer, due, period);
        return timer;
    }

    [Replaces]
    public static bool Change(Timer timer, int due, int period) => Change(timer, due, (long)period);

    [Replaces]
    public static bool Change(Timer timer, uint due, uint period) => Change(timer, (int)due, (int)period);

    [Replaces]
    public static bool Change(Timer timer, long due, long period) =>
        Change(timer, TimeSpan.FromMilliseconds(due), TimeSpan.FromMilliseconds(period));

    [Replaces]
    public static bool Change(Timer timer, TimeSpan due, TimeSpan period) =>
        ThreadHooks.Attached(timer) is VirtualTimer own ? IsAlive(timer) && own.Change(due, period) : timer.Change(due, period);

    private static bool IsAlive(Timer timer) => timer.Change(Timeout.Infinite, Timeout.Infinite);
}
