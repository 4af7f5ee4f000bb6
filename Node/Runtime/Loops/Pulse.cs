namespace Wetware.Host.Loops;

/// <summary>
/// Creates the timers of a node's upkeep. They tick at whole multiples of their interval, so that all of them wake the host's thread pool
/// together. A worker spins after each wake-up, which costs more than the upkeep does.
/// </summary>
internal sealed class Pulse(TimeProvider time) : TimeProvider
{
    /// <summary>Returns a timer whose first tick can come before a whole interval has passed.</summary>
    public static PeriodicTimer Every(TimeSpan interval, TimeProvider time) => new(interval, new Pulse(time));

    /// <summary>Waits for the next tick of such a timer. Upkeep that can rest uses it, so that nothing ticks meanwhile.</summary>
    public static Task NextAsync(TimeSpan interval, TimeProvider time, CancellationToken stop) =>
        Task.Delay(UntilNext(interval, time), time, stop);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Aligned(time, time.CreateTimer(callback, state, UntilNext(period, time), period));

    private static TimeSpan UntilNext(TimeSpan period, TimeProvider time) =>
        period - TimeSpan.FromMilliseconds((long)time.GetElapsedTime(0).TotalMilliseconds % (long)period.TotalMilliseconds);

    private sealed class Aligned(TimeProvider time, ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(UntilNext(period, time), period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
