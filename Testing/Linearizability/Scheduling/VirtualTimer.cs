using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Scheduling;

/// <summary>A timer in the time of one run. After that run, it does nothing.</summary>
/// <param name="scheduler">Its scheduler.</param>
/// <param name="fire">Runs inside the scheduler, so it may only start a thread or set a flag.</param>
internal sealed class VirtualTimer(Scheduler scheduler, Action fire) : ITimer
{
    private TimeSpan _period;
    private bool _isDisposed;

    public TimeSpan Due { get; private set; }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        // A finalizer may call this.
        if (_isDisposed || ControlledThread.Current?.Scheduler != scheduler)
        {
            return false;
        }

        _period = period;
        Arm(dueTime);
        return true;
    }

    public void Fire()
    {
        Arm(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
        fire();
    }

    public void Dispose()
    {
        Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _isDisposed = true;
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return default;
    }

    private void Arm(TimeSpan delay)
    {
        var timers = scheduler.Timers;
        for (var at = CountDueBy(Due) - 1; at >= 0 && timers[at].Due == Due; at--)
        {
            if (timers[at] == this)
            {
                timers.RemoveAt(at);
                break;
            }
        }

        if (delay >= TimeSpan.Zero)
        {
            Due = scheduler.Host.Elapsed + delay;
            timers.Insert(CountDueBy(Due), this);
        }
    }

    private int CountDueBy(TimeSpan time) => ~CollectionsMarshal.AsSpan(scheduler.Timers).BinarySearch(new JustAfter(time));

    private readonly struct JustAfter(TimeSpan time) : IComparable<VirtualTimer>
    {
        public int CompareTo(VirtualTimer? other) => other!.Due <= time ? 1 : -1;
    }
}
