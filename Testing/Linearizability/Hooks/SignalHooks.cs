using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>Hooks for semaphores, events, and those locks whose state can be learned only by trying to take them.</summary>
internal static class SignalHooks
{
    private static readonly object s_anySpinLock = default(SpinLock);

    /// <summary>
    /// Waits in the test's scheduler, so that other threads run. As with the real semaphore, the thread queues behind existing async
    /// waiters. If there are none, a release prefers the thread to async waiters that arrive later.
    /// </summary>
    [Replaces]
    public static bool Wait(SemaphoreSlim semaphore, WaitLimit limit)
    {
        if (ControlledThread.Current is null || limit.Time == TimeSpan.Zero || semaphore.CurrentCount > 0)
        {
            return semaphore.Wait(ControlledThread.Current is null ? limit.Time : TimeSpan.Zero, limit.Token);
        }

        if (typeof(SemaphoreSlim).GetField("m_asyncHead", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(semaphore) is not null)
        {
            var wait = WaitAsync(semaphore, limit);
            WaitLimit.Of().Await(semaphore, () => wait.IsCompleted);
            return wait.IsCanceled ? throw new OperationCanceledException(limit.Token) : wait.GetAwaiter().GetResult();
        }

        // The real wait throws if the semaphore is disposed.
        _ = semaphore.Wait(0, limit.Token);
        WaitersOf(semaphore)++;
        try
        {
            limit.Await(semaphore, () => semaphore.CurrentCount > 0);
        }
        finally
        {
            WaitersOf(semaphore)--;
        }

        return semaphore.Wait(0, semaphore.CurrentCount > 0 ? CancellationToken.None : limit.Token);
    }

    /// <summary>A method group, as in <c>Task.Run(semaphore.Wait)</c>, needs a hook with exactly its parameters.</summary>
    [Replaces]
    public static void Wait(SemaphoreSlim semaphore) => Wait(semaphore, WaitLimit.Of());

    [Replaces]
    public static void Wait(ManualResetEventSlim signal) => Wait(signal, WaitLimit.Of());

    [Replaces]
    public static Task<bool> WaitAsync(SemaphoreSlim semaphore, WaitLimit limit) =>
        limit.Time > TimeSpan.Zero ? WaitTimedAsync(semaphore, limit) : semaphore.WaitAsync(limit.Time, limit.Token);

    [Replaces]
    public static bool Wait(ManualResetEventSlim signal, WaitLimit limit) =>
        signal.Wait(0, limit.Token) || signal.Wait(limit.Await(signal, () => signal.IsSet), limit.Token);

    [Replaces]
    public static bool WaitOne(WaitHandle handle, int timeout, bool _) => WaitOne(handle, WaitLimit.Of(timeout));

    [Replaces]
    public static bool WaitOne(WaitHandle handle, TimeSpan timeout, bool _) => WaitOne(handle, WaitLimit.Of(timeout));

    [Replaces]
    public static bool WaitOne(WaitHandle handle, WaitLimit limit) =>
        handle is Mutex ? Retry(handle, limit, handle.WaitOne) : WaitAny([handle], limit) == 0;

    [Replaces(typeof(WaitHandle))]
    public static int WaitAny(WaitHandle[] handles, WaitLimit limit) => Take(handles, limit, time => WaitHandle.WaitAny(handles, time));

    [Replaces(typeof(WaitHandle))]
    public static bool WaitAll(WaitHandle[] handles, WaitLimit limit) =>
        Take(handles, limit, time => WaitHandle.WaitAll(handles, time) ? 0 : WaitHandle.WaitTimeout) == 0;

    /// <summary>Sets an event and releases its waiters at once, so that they wake even if the event is reset before they run.</summary>
    [Replaces]
    public static bool Set(EventWaitHandle signal)
    {
        var isSet = signal.Set();
        ServeWaiters();
        return isSet;
    }

    [Replaces(typeof(WaitHandle))]
    public static bool SignalAndWait(WaitHandle signal, WaitHandle handle) => SignalAndWait(signal, handle, Timeout.Infinite, false);

    [Replaces(typeof(WaitHandle))]
    public static bool SignalAndWait(WaitHandle signal, WaitHandle handle, int timeout, bool _) =>
        SignalAndWait(signal, handle, TimeSpan.FromMilliseconds(timeout), false);

    [Replaces(typeof(WaitHandle))]
    public static bool SignalAndWait(WaitHandle signal, WaitHandle handle, TimeSpan timeout, bool _)
    {
        if (ControlledThread.Current is null)
        {
            return WaitHandle.SignalAndWait(signal, handle, timeout, false);
        }

        ArgumentNullException.ThrowIfNull(signal);
        switch (signal)
        {
            case Mutex gate:
                ReleaseMutex(gate);
                break;
            case Semaphore semaphore:
                Release(semaphore);
                break;
            default:
                Set((EventWaitHandle)signal);
                break;
        }

        return WaitOne(handle, WaitLimit.Of(timeout));
    }

    [Replaces]
    public static int Release(Semaphore semaphore) => Release(semaphore, 1);

    /// <summary>
    /// Releases a semaphore and gives the permits to its waiters at once. Otherwise, the next release could wrongly exceed the maximum
    /// count.
    /// </summary>
    [Replaces]
    public static int Release(Semaphore semaphore, int count)
    {
        var before = semaphore.Release(count);
        ServeWaiters();
        return before;
    }

    [Replaces]
    public static void ReleaseMutex(Mutex gate) => Release(gate, gate.ReleaseMutex);

    /// <summary>A spin lock is a struct without an identity, so its waiter tries again after the exit of any spin lock.</summary>
    [Replaces]
    public static void Enter(ref SpinLock gate, ref bool isTaken)
    {
        for (gate.TryEnter(ref isTaken); !isTaken; gate.TryEnter(ref isTaken))
        {
            var last = ThreadHooks.Attached(s_anySpinLock);
            if (ControlledThread.Current is not { Scheduler: var scheduler } thread)
            {
                gate.Enter(ref isTaken);
                return;
            }

            scheduler.Block(thread, s_anySpinLock, () => scheduler.Attached.GetValueOrDefault(s_anySpinLock) != last);
        }
    }

    [Replaces]
    public static void Exit(ref SpinLock gate) => Exit(ref gate, usesBarrier: true);

    [Replaces]
    public static void Exit(ref SpinLock gate, bool usesBarrier)
    {
        gate.Exit(usesBarrier);
        Release(s_anySpinLock, static () => { });
    }

    [Replaces]
    public static void TryEnter(ref SpinLock gate, int timeout, ref bool isTaken) =>
        TryEnter(ref gate, TimeSpan.FromMilliseconds(timeout), ref isTaken);

    [Replaces]
    public static void TryEnter(ref SpinLock gate, TimeSpan timeout, ref bool isTaken)
    {
        var started = ClockHooks.GetTimestamp();
        do
        {
            gate.TryEnter(ref isTaken);
        } while (!isTaken && ThreadHooks.SpinWithin(started, timeout));
    }

    private static void ServeWaiters() => ControlledThread.Current?.Scheduler.Threads.ForEach(static thread => thread.Until?.Invoke());

    private static async Task<bool> WaitTimedAsync(SemaphoreSlim semaphore, WaitLimit limit)
    {
        using var expiry = new CancellationTokenSource(limit.Time, ClockHooks.Timeouts);
        var link = limit.Token.Register(expiry.Cancel);
        var wait = semaphore.WaitAsync(expiry.Token);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        link.Unregister();
        if (wait.IsCanceled)
        {
            limit.Token.ThrowIfCancellationRequested();
        }

        return !wait.IsCanceled;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_waitCount")]
    private static extern ref int WaitersOf(SemaphoreSlim semaphore);

    /// <summary>
    /// Waits for handles in the scheduler. Any thread may evaluate the condition, which consumes the signal for the waiter. The
    /// result is kept, so that only one signal is consumed.
    /// </summary>
    private static int Take(WaitHandle[] handles, WaitLimit limit, Func<int, int> wait)
    {
        var taken = wait(0);
        var time = limit.Await(handles[0], () =>
            taken != WaitHandle.WaitTimeout
            || (!Array.Exists(handles, static handle => handle.SafeWaitHandle.IsClosed) && (taken = wait(0)) != WaitHandle.WaitTimeout)
        );
        return taken == WaitHandle.WaitTimeout ? wait(time) : taken;
    }

    /// <summary>
    /// Waits for a lock by trying to enter it after each release. The scheduler cannot take the lock on the waiter's behalf, because a lock
    /// belongs to the thread that takes it.
    /// </summary>
    public static bool Retry(object gate, WaitLimit limit, Func<TimeSpan, bool> tryEnter)
    {
        if (ControlledThread.Current is not { Scheduler: var scheduler } thread)
        {
            return tryEnter(limit.Time);
        }

        var began = scheduler.Host.Elapsed;
        while (!tryEnter(TimeSpan.Zero))
        {
            var last = scheduler.Attached.GetValueOrDefault(gate);
            var left =
                limit.Time < TimeSpan.Zero
                    ? limit.Time
                    : TimeSpan.FromTicks(Math.Max(0, (began + limit.Time - scheduler.Host.Elapsed).Ticks));
            if (!scheduler.Block(thread, gate, () => scheduler.Attached.GetValueOrDefault(gate) != last, left))
            {
                return false;
            }
        }

        return true;
    }

    public static void Release(object gate, Action exit)
    {
        exit();
        ControlledThread.Current?.Scheduler.Attached[gate] = new();
    }
}
