using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for registered waits. The thread pool would wait on a real thread, so a thread that the test's scheduler controls waits instead.
/// The real registration is only a placeholder.
/// </summary>
internal static class RegisteredWaitHooks
{
    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle RegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        int timeout,
        bool isOnce
    ) => RegisterWaitForSingleObject(handle, callback, state, TimeSpan.FromMilliseconds(timeout), isOnce);

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle RegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        uint timeout,
        bool isOnce
    ) => RegisterWaitForSingleObject(handle, callback, state, (int)timeout, isOnce);

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle RegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        long timeout,
        bool isOnce
    ) => RegisterWaitForSingleObject(handle, callback, state, TimeSpan.FromMilliseconds(timeout), isOnce);

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle UnsafeRegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        int timeout,
        bool isOnce
    ) => WithoutContext(() => RegisterWaitForSingleObject(handle, callback, state, timeout, isOnce));

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle UnsafeRegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        uint timeout,
        bool isOnce
    ) => WithoutContext(() => RegisterWaitForSingleObject(handle, callback, state, timeout, isOnce));

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle UnsafeRegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        long timeout,
        bool isOnce
    ) => WithoutContext(() => RegisterWaitForSingleObject(handle, callback, state, timeout, isOnce));

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle UnsafeRegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        TimeSpan timeout,
        bool isOnce
    ) => WithoutContext(() => RegisterWaitForSingleObject(handle, callback, state, timeout, isOnce));

    [Replaces(typeof(ThreadPool))]
    public static RegisteredWaitHandle RegisterWaitForSingleObject(
        WaitHandle handle,
        WaitOrTimerCallback callback,
        object? state,
        TimeSpan timeout,
        bool isOnce
    )
    {
        if (ControlledThread.Current is not { Scheduler: var scheduler } thread)
        {
            return ThreadPool.RegisterWaitForSingleObject(handle, callback, state, timeout, isOnce);
        }

        ArgumentNullException.ThrowIfNull(handle);
        using var never = new ManualResetEvent(false);
        var standIn = ThreadPool.UnsafeRegisterWaitForSingleObject(never, callback, null, Timeout.Infinite, true);
        standIn.Unregister(null);
        var registration = new Registration(handle, hasTimedOut => callback(state, hasTimedOut), WaitLimit.Of(timeout), thread.Site);
        scheduler.Attached[standIn] = registration;
        scheduler.Start(ThreadHooks.InContext(() => registration.Serve(isOnce)));
        return standIn;
    }

    [Replaces]
    public static bool Unregister(RegisteredWaitHandle registered, WaitHandle? done) =>
        ThreadHooks.Attached(registered) is Registration own ? own.End(done as EventWaitHandle) : registered.Unregister(done);

    private static RegisteredWaitHandle WithoutContext(Func<RegisteredWaitHandle> register)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return register();
    }

    private sealed class Registration(WaitHandle handle, Action<bool> callback, WaitLimit limit, SiteId site)
    {
        private bool _hasEnded;
        private int _callbacks;
        private EventWaitHandle? _done;

        public void Serve(bool isOnce)
        {
            var thread = ControlledThread.Current!;
            thread.Site = site;
            do
            {
                var isTaken = false;
                limit.Await(handle, () => isTaken || _hasEnded || (!handle.SafeWaitHandle.IsClosed && (isTaken = Take())));
                if (isTaken || !_hasEnded)
                {
                    _callbacks += isTaken ? 0 : 1;
                    thread.Scheduler.Queue(ThreadHooks.InContext(() => Call(hasTimedOut: !isTaken)));
                }

                ThreadHooks.Yield();
            } while (!isOnce && !_hasEnded);
        }

        public bool End(EventWaitHandle? done)
        {
            if (_hasEnded)
            {
                return false;
            }

            _hasEnded = true;
            _done = done;
            SignalIfDone();
            return true;
        }

        private bool Take()
        {
            var isTaken = handle.WaitOne(0);
            _callbacks += isTaken ? 1 : 0;
            return isTaken;
        }

        private void Call(bool hasTimedOut)
        {
            callback(hasTimedOut);
            _callbacks--;
            SignalIfDone();
        }

        private void SignalIfDone()
        {
            if (_callbacks == 0 && _done is not null)
            {
                SignalHooks.Set(_done);
            }
        }
    }
}
