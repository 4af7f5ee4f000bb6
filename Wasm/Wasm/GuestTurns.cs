using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// A time-slice scheduler that lets only a few guests run at a time. Hundreds of runnable guest threads would stall the process, because
/// its other threads share runtime locks with them. Guests that have just started or have just finished waiting have their own queue, so
/// they do not wait behind CPU-bound guests. Safe for concurrent use.
/// </summary>
/// <param name="count">The maximum number of guests of each queue that run at a time, such as the number of processors.</param>
internal sealed class GuestTurns(int count)
{
    // While other guests wait, a time slice ends after one whole tick. A switch takes some tens of microseconds.
    private const int TickMilliseconds = 10;

    // The bytes that a guest allocates between two checks of the garbage collector's pauses.
    private const int GarbageStepBytes = 16 << 10;

    [ThreadStatic]
    private static long s_allocated;

    private readonly GarbagePace _garbage = new();
    private readonly int _count = count > 0 ? count : throw new ArgumentOutOfRangeException(nameof(count));
    private readonly Lock _lock = new();
    private readonly Line[] _lines = [new(), new()];
    private long _ticks;

    // Whether the scheduler's ticks are running. Invariant: true whenever a guest waits for a time slice.
    private bool _isTicking;

    /// <summary>Waits for a time slice, or until the store is stopped.</summary>
    internal void Enter(IPreemptible store, bool isBusy)
    {
        var line = _lines[isBusy ? 1 : 0];
        LinkedListNode<(IPreemptible Store, ManualResetEventSlim Turn)> place;
        lock (_lock)
        {
            Release(store);
            store.SetPreempted(false);
            if (line.Running.Count < _count)
            {
                Invariant.Check(line.Waiting.Count == 0);
                line.Running[store] = _ticks;
                return;
            }

            place = line.Waiting.AddLast((store, new ManualResetEventSlim(false, spinCount: 0)));
            if (!_isTicking)
            {
                _isTicking = true;
                _ = TickAsync();
            }
        }

        using var turn = place.Value.Turn;
        using var stop = Guard.Unowned.Register(turn.Set, store.Stopping);
        turn.Wait(CancellationToken.None);
        lock (_lock)
        {
            place.List?.Remove(place);
        }
    }

    internal void Leave(IPreemptible store)
    {
        lock (_lock)
        {
            Release(store);
        }
    }

    /// <summary>
    /// Called where a guest allocates. Makes the guest sleep if the garbage of this scheduler's guests keeps causing long GC pauses.
    /// </summary>
    internal void Pace(IPreemptible store)
    {
        if (GC.GetAllocatedBytesForCurrentThread() - s_allocated is not (>= GarbageStepBytes and var bytes))
        {
            return;
        }

        s_allocated += bytes;
        int rest;
        lock (_lock)
        {
            rest = _garbage.Rest(bytes, Environment.TickCount64, (long)GC.GetTotalPauseDuration().TotalMilliseconds);
        }

        if (rest > 0)
        {
            store.Stopping.WaitHandle.WaitOne(rest);
        }
    }

    private void Release(IPreemptible store)
    {
        foreach (var line in _lines)
        {
            if (line.Running.Remove(store) && line.Waiting.First is { } next)
            {
                line.Waiting.RemoveFirst();
                line.Running[next.Value.Store] = _ticks;
                next.Value.Turn.Set();
            }

            Invariant.Check(line.Running.Count <= _count);
        }
    }

    private async Task TickAsync()
    {
        do
        {
            await Task.Delay(TickMilliseconds).ConfigureAwait(false);
        } while (Tick());
    }

    /// <summary>
    /// Preempts the guests whose time slices are over. The next guest starts at once, so a guest that is blocked in a host function delays
    /// no other. The preempted guest runs on until its code next checks for preemption, and waits there.
    /// </summary>
    private bool Tick()
    {
        lock (_lock)
        {
            foreach (var line in _lines)
            {
                var due = line.Running.Where(turn => turn.Value < _ticks).OrderBy(static turn => turn.Value).Take(line.Waiting.Count);
                foreach (var (store, _) in due.ToArray())
                {
                    store.SetPreempted(true);
                    Release(store);
                }
            }

            _ticks++;
            return _isTicking = Array.Exists(_lines, static line => line.Waiting.Count > 0);
        }
    }

    private sealed class Line
    {
        /// <summary>The running guests, each with the tick at which its time slice began.</summary>
        public Dictionary<IPreemptible, long> Running { get; } = [];

        public LinkedList<(IPreemptible Store, ManualResetEventSlim Turn)> Waiting { get; } = [];
    }
}
