using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for timers. The real <see cref="Timer"/> is never armed: it is only the user's handle for a virtual timer of the scheduler, and
/// records whether the user has disposed of it.
/// </summary>
internal static class TimerHooks
{
    [Replaces(typeof(PeriodicTimer))]
    public static PeriodicTimer NewPeriodicTimer(TimeSpan period) => NewPeriodicTimer(period, ClockHooks.Callbacks);

    /// <summary>
    /// Creates a periodic timer whose finalizer is suppressed. The finalizer would end a wait that an earlier run has left behind, and so
    /// continue that run's code on a real thread.
    /// </summary>
    [Replaces(typeof(PeriodicTimer))]
    [SuppressMessage("Usage", "CA1816", Justification = "No finalizer may run.")]
    public static PeriodicTimer NewPeriodicTimer(TimeSpan period, TimeProvider time)
    {
        var timer = new PeriodicTimer(period, time);
        GC.SuppressFinalize(timer);
        return timer;
    }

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
                    var own = (VirtualTimer)scheduler.Attached[timer];
                    if (IsAlive(timer))
                    {
                        own.Queue(work);
                    }
                    else
                    {
                        scheduler.Timers.Remove(own);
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
        ThreadHooks.Attached(timer) is VirtualTimer own && IsValid(due) && IsValid(period)
            ? IsAlive(timer) && own.Change(Whole(due), Whole(period))
            : timer.Change(due, period);

    [Replaces]
    public static void Dispose(Timer timer)
    {
        (ThreadHooks.Attached(timer) as VirtualTimer)?.Dispose();
        timer.Dispose();
    }

    /// <summary>Like the real timer, sets the handle once the running callbacks have returned.</summary>
    [Replaces]
    public static bool Dispose(Timer timer, WaitHandle done)
    {
        if (done is not EventWaitHandle signal || ThreadHooks.Attached(timer) is not VirtualTimer || !IsAlive(timer))
        {
            return timer.Dispose(done);
        }

        DisposeAsync(timer).AsTask().ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(Probes.Guard(() => SignalHooks.Set(signal)));
        return true;
    }

    [Replaces]
    public static ValueTask DisposeAsync(Timer timer)
    {
        if (ThreadHooks.Attached(timer) is not VirtualTimer own)
        {
            return timer.DisposeAsync();
        }

        timer.Dispose();
        return own.DisposeAsync();
    }

    [Replaces]
    public static ValueTask DisposeAsync(IAsyncDisposable disposable) =>
        disposable is Timer timer ? DisposeAsync(timer) : disposable.DisposeAsync();

    [Replaces(typeof(TaskAsyncEnumerableExtensions))]
    public static ConfiguredAsyncDisposable ConfigureAwait(IAsyncDisposable disposable, bool continuesOnContext) =>
        (disposable is Timer timer ? new Disposal(timer) : disposable).ConfigureAwait(continuesOnContext);

    /// <summary>Whether a due time or period is in the range that the real timer accepts.</summary>
    private static bool IsValid(TimeSpan time) => (long)time.TotalMilliseconds is >= Timeout.Infinite and < uint.MaxValue;

    private static TimeSpan Whole(TimeSpan time) => TimeSpan.FromMilliseconds((long)time.TotalMilliseconds);

    private static bool IsAlive(Timer timer) => timer.Change(Timeout.Infinite, Timeout.Infinite);

    private sealed class Disposal(Timer timer) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => TimerHooks.DisposeAsync(timer);
    }
}
