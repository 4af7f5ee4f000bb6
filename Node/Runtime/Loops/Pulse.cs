namespace Wetware.Host.Loops;

/// <summary>
/// Creates the timers of a node's upkeep. They tick at whole multiples of their interval, so that all of them wake the host's thread pool
/// together. A worker spins after each wake-up, which costs more than the upkeep does.
/// </summary>
internal sealed class Pulse : TimeProvider
{
    /// <summary>Returns a timer whose first tick can come before a whole interval has passed.</summary>
    public static PeriodicTimer Every(TimeSpan interval) => new(interval, new Pulse());

    /// <summary>Waits for the next tick of such a timer. Upkeep that can rest uses it, so that nothing ticks meanwhile.</summary>
    public static Task NextAsync(TimeSpan interval, CancellationToken stop) => Task.Delay(UntilNext(interval), stop);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Aligned(System.CreateTimer(callback, state, UntilNext(period), period));

    private static TimeSpan UntilNext(TimeSpan period) =>
        period - TimeSpan.FromMilliseconds(Environment.TickCount64 % (long)period.TotalMilliseconds);

    private sealed class Aligned(ITimer timer) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(UntilNext(period), period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
