using System.Diagnostics;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Replaces the base library's clocks in rewritten code by the virtual clock of the current run, which its <see cref="VirtualHost"/> holds.
/// </summary>
internal static class ClockHooks
{
    private static readonly VirtualTime s_time = new(TimerRole.Delay);

    /// <summary>The same virtual clock, with one provider for each <see cref="TimerRole"/> that its timers can have.</summary>
    public static TimeProvider Callbacks { get; } = new VirtualTime(TimerRole.Callback);

    public static TimeProvider Timeouts { get; } = new VirtualTime(TimerRole.Timeout);

    public static TimeProvider Guards { get; } = new VirtualTime(TimerRole.Guard);

    [Replaces(typeof(TimeProvider))]
    public static TimeProvider System() => s_time;

    [Replaces(typeof(DateTime))]
    public static DateTime UtcNow() => VirtualHost.Current?.ReadClock() ?? DateTime.UtcNow;

    [Replaces(typeof(DateTime))]
    public static DateTime Now() => UtcNow().ToLocalTime();

    [Replaces(typeof(DateTime))]
    public static DateTime Today() => Now().Date;

    [Replaces(typeof(Environment))]
    public static long TickCount64() => (long?)Uptime()?.TotalMilliseconds ?? Environment.TickCount64;

    [Replaces(typeof(Environment))]
    public static int TickCount() => (int)TickCount64();

    [Replaces(typeof(Stopwatch))]
    public static long GetTimestamp() =>
        Uptime() is { } time ? (long)((Int128)time.Ticks * Stopwatch.Frequency / TimeSpan.TicksPerSecond) : Stopwatch.GetTimestamp();

    [Replaces(typeof(Stopwatch))]
    public static TimeSpan GetElapsedTime(long started) => Stopwatch.GetElapsedTime(started, GetTimestamp());

    [Replaces(typeof(Stopwatch))]
    public static Stopwatch NewStopwatch() => new VirtualStopwatch();

    [Replaces(typeof(Stopwatch))]
    public static Stopwatch StartNew()
    {
        var watch = NewStopwatch();
        Start(watch);
        return watch;
    }

    [Replaces]
    public static void Start(Stopwatch watch)
    {
        (watch as VirtualStopwatch)?.Ticks -= watch.IsRunning ? 0 : GetTimestamp();
        watch.Start();
    }

    [Replaces]
    public static void Stop(Stopwatch watch)
    {
        (watch as VirtualStopwatch)?.Ticks = ElapsedTicks(watch);
        watch.Stop();
    }

    [Replaces]
    public static void Reset(Stopwatch watch)
    {
        (watch as VirtualStopwatch)?.Ticks = 0;
        watch.Reset();
    }

    [Replaces]
    public static void Restart(Stopwatch watch)
    {
        Reset(watch);
        Start(watch);
    }

    [Replaces]
    public static long ElapsedTicks(Stopwatch watch) =>
        watch is VirtualStopwatch own ? own.Ticks + (watch.IsRunning ? GetTimestamp() : 0) : watch.ElapsedTicks;

    [Replaces]
    public static TimeSpan Elapsed(Stopwatch watch) => Stopwatch.GetElapsedTime(0, ElapsedTicks(watch));

    [Replaces]
    public static long ElapsedMilliseconds(Stopwatch watch) => (long)Elapsed(watch).TotalMilliseconds;

    /// <summary>The virtual uptime. It starts at one day, so that a timestamp of zero is long ago.</summary>
    private static TimeSpan? Uptime()
    {
        VirtualHost.Current?.ReadClock();
        return VirtualHost.Current?.Elapsed + VirtualHost.Current?.Paused + TimeSpan.FromDays(1);
    }

    /// <summary>
    /// The hooks for <see cref="DateTimeOffset"/>. They need a class of their own, because the hooks for DateTime have the same names.
    /// </summary>
    internal static class Offsets
    {
        [Replaces(typeof(DateTimeOffset))]
        public static DateTimeOffset UtcNow() => new(ClockHooks.UtcNow());

        [Replaces(typeof(DateTimeOffset))]
        public static DateTimeOffset Now() => UtcNow().ToLocalTime();
    }

    private sealed class VirtualStopwatch : Stopwatch
    {
        /// <summary>
        /// While the stopwatch is stopped, the elapsed ticks. While it runs, the elapsed ticks minus the current timestamp.
        /// </summary>
        public long Ticks { get; set; }
    }

    private sealed class VirtualTime(TimerRole role) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Offsets.UtcNow();

        public override long GetTimestamp() => ClockHooks.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (ControlledThread.Current?.Scheduler is not { } scheduler)
            {
                return base.CreateTimer(callback, state, dueTime, period);
            }

            var work = ThreadHooks.InContext(() => callback(state));
            VirtualTimer? timer = null;
            timer = new(scheduler, () => timer!.Queue(work), role);
            timer.Change(dueTime, period);
            return timer;
        }
    }
}
