using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Scheduling;

/// <summary>A timer in the virtual time of one run of a test. After that run, it does nothing.</summary>
/// <param name="scheduler">Its scheduler.</param>
/// <param name="fire">Runs inside the scheduler, so it may only start a thread or set a flag.</param>
/// <param name="role">What it is for.</param>
internal sealed class VirtualTimer(Scheduler scheduler, Action fire, TimerRole role = TimerRole.Guard) : ITimer
{
    /// <summary>
    /// A timeout of at least this length is taken as a guard against hangs. Virtual time does not jump ahead to it while threads are ready
    /// to run, because no real thread stalls for so long.
    /// </summary>
    private static readonly TimeSpan s_guardMin = TimeSpan.FromMinutes(1);

    private TimeSpan _period;
    private bool _isDisposed;
    private int _callbacks;
    private TaskCompletionSource? _drained;

    /// <summary>The place that has set it.</summary>
    public SiteId Site { get; private set; }

    /// <summary>The place of the timer that had woken the thread which set this one; null for none.</summary>
    public SiteId? CauseSite { get; private set; }

    /// <summary>The number of the run's switches when it fired last.</summary>
    public int SwitchesBefore { get; private set; }

    public TimeSpan Due { get; private set; }

    /// <summary>The time from its setting to <see cref="Due"/>.</summary>
    public TimeSpan Length { get; private set; }

    /// <summary>When it has fired last.</summary>
    public TimeSpan FiredAt { get; private set; }

    /// <summary>
    /// Whether the timer only guards against a hang. Time never jumps to such a timer: it fires only when no thread can run, or when it is
    /// almost due. A test's wait for a loop that goes on is the exception; see <see cref="BackgroundLoops"/>.
    /// </summary>
    public bool IsGuard { get; private set; }

    /// <summary>Whether some code waits for it.</summary>
    public bool IsAwaited => role != TimerRole.Callback && _period <= TimeSpan.Zero;

    /// <summary>Whether it limits a wait, instead of starting work.</summary>
    public bool IsTimeout => IsAwaited && scheduler.Observer?.IsOwnPause(Site) == false;

    /// <summary>The vector clock of the accesses that happen before the timer's callback.</summary>
    public VectorClock Clock { get; private set; }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        // Ignore calls from outside this run, such as from a finalizer.
        if (_isDisposed || ControlledThread.Current?.Scheduler != scheduler)
        {
            return false;
        }

        _period = period;
        Arm(dueTime);
        if (dueTime >= TimeSpan.Zero && scheduler is { IsAborting: false, Observer: { } observer })
        {
            // A callback timer keeps the site (the place in the code) that first set it, because it starts the same work wherever it is set
            // again.
            if (role != TimerRole.Callback || Site == default)
            {
                Site = ControlledThread.Current.Site;
            }

            CauseSite = ControlledThread.Current.Cause?.Site;
            Clock = ControlledThread.Current.Clock;
            IsGuard =
                role == TimerRole.Guard
                || (role == TimerRole.Timeout && dueTime >= s_guardMin)
                || (role != TimerRole.Callback && period <= TimeSpan.Zero && observer.IsInTest(Site));
            observer.OnTimerSet(Site, role, isInReach: !IsGuard && dueTime <= scheduler.JumpMax);
        }

        return true;
    }

    public void Fire()
    {
        FiredAt = scheduler.Host.Elapsed;
        SwitchesBefore = scheduler.Switches.Count;
        Arm(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
        if (!IsTimeout)
        {
            scheduler.FiredSites.Add(Site);
        }

        scheduler.Observer?.OnTimerFired(Site);
        fire();
    }

    public void Postpone(TimeSpan due) => Arm(due - scheduler.Host.Elapsed);

    public void Dispose()
    {
        Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _isDisposed = true;
    }

    /// <summary>Ends when the callbacks that are under way have returned.</summary>
    public ValueTask DisposeAsync()
    {
        Dispose();
        return _callbacks == 0 ? default : new((_drained ??= new()).Task);
    }

    /// <summary>Gives a callback to the thread pool.</summary>
    public void Queue(Action callback)
    {
        _callbacks++;
        scheduler.Queue(() =>
        {
            callback();
            if (--_callbacks == 0)
            {
                _drained?.TrySetResult();
            }
        });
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
            Length = delay;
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
