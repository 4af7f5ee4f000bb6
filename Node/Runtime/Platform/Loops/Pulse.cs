using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// A shared timer for a node's periodic background work (upkeep), driven by the tick of its Raft loop. Each wait ends at a whole multiple
/// of its interval, so the waits wake the thread pool together. A .NET timer costs about five more wake-ups each time
/// that it fires, which is more than the upkeep itself. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Upkeep must go on when the Raft loop has ended or hangs: a node with a failed disk still drops revoked clients. So a .NET timer serves
/// as a fallback. For example, the last tick is at 7.9 s, and a wait is due at 8 s. The timer ends that wait at 11 s, after its grace
/// period. It then ends all later waits at their due times.
/// </remarks>
internal sealed class Pulse
{
    /// <summary>The Raft loop counts as ticking for this long after a tick. By default, an idle loop ticks at least every 250 ms.</summary>
    private const long TickingMilliseconds = 500;

    /// <summary>
    /// How long the fallback timer waits beyond a due time, so that a tick can end the wait first. .NET wakes up at a timer's original time
    /// even if the timer was postponed, so a shorter grace would bring those wake-ups back.
    /// </summary>
    private const long GraceMilliseconds = 3_000;

    private const long Never = long.MaxValue;

    private readonly Lock _gate = new();
    private readonly SortedList<long, TaskCompletionSource> _waits = [];
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _tickingUntil;

    // Invariant: this is the earliest key of _waits, and the timer is running; or it is Never, and there are no waits.
    private long _due = Never;

    public Pulse(TimeProvider time, Guard guard)
    {
        _time = time;
        _timer = guard.CreateTimer(time, EndDueWaits);
    }

    private long Now => _time.GetElapsedTime(0).Ticks / TimeSpan.TicksPerMillisecond;

    /// <summary>Waits for the first tick at or after the next multiple of an interval. The wait can be shorter than the interval.</summary>
    public Task NextAsync(TimeSpan interval, CancellationToken stop)
    {
        var period = (long)interval.TotalMilliseconds;
        Invariant.Check(period > 0);
        lock (_gate)
        {
            var now = Now;
            var due = now - (now % period) + period;
            if (!_waits.TryGetValue(due, out var wait))
            {
                _waits.Add(due, wait = new(TaskCreationOptions.RunContinuationsAsynchronously));
            }

            if (due < _due)
            {
                Schedule(now);
            }

            return wait.Task.WaitAsync(stop);
        }
    }

    /// <summary>Called at each tick of the Raft loop. The upkeep continues on the thread pool, because it can block.</summary>
    public void Tick()
    {
        var now = Now;
        Volatile.Write(ref _tickingUntil, now + TickingMilliseconds);
        if (now >= Volatile.Read(ref _due))
        {
            EndDueWaits();
        }
    }

    private void EndDueWaits()
    {
        lock (_gate)
        {
            var now = Now;
            while (_waits.Count > 0 && _waits.GetKeyAtIndex(0) <= now)
            {
                _waits.GetValueAtIndex(0).SetResult();
                _waits.RemoveAt(0);
            }

            Schedule(now);
        }
    }

    private void Schedule(long now)
    {
        Volatile.Write(ref _due, _waits.Count == 0 ? Never : _waits.GetKeyAtIndex(0));
        var grace = now < Volatile.Read(ref _tickingUntil) ? GraceMilliseconds : 0;
        var delay = _due == Never ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(Math.Max(0, _due - now) + grace);
        _timer.Change(delay, Timeout.InfiniteTimeSpan);
    }
}
