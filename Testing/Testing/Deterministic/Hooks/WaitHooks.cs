using System.Runtime.CompilerServices;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks for locks, monitors and wait handles. These objects stay the runtime's own, but a thread waits for them in the simulator's
/// scheduler instead of blocking in the real kernel. The runtime implements a monitor that a thread waits for as a <see cref="Lock"/>.
/// </summary>
internal static class WaitHooks
{
    [Hook("Lock::TryEnterSlow(Int32,Int32)")]
    public static long TryEnterLock(Lock gate, int milliseconds) =>
        gate.IsHeldByCurrentThread || Kernel.Current.Wait(() => OwnerOf(gate) == 0, milliseconds) ? Hook.Real : 0;

    [Hook("Lock::Wait(Int32,Object)")]
    public static long WaitInLock(object monitor, int milliseconds)
    {
        var gate = (Lock)monitor;
        if (!gate.IsHeldByCurrentThread)
        {
            return Hook.Real;
        }

        var depth = 0;
        for (; gate.IsHeldByCurrentThread; depth++)
        {
            gate.Exit();
        }

        var isPulsed = WaitFor(monitor, milliseconds);
        TryEnterLock(gate, Timeout.Infinite);
        for (; depth > 0; depth--)
        {
            gate.Enter();
        }

        return Convert.ToInt64(isPulsed);
    }

    [Hook("EventWaitHandle::Set()", "Semaphore::ReleaseCore(Int32)", "Mutex::ReleaseMutex()")]
    public static void Signal(WaitHandle handle) => WakeAll(handle.SafeWaitHandle);

    [Hook("Lock::Pulse()")]
    public static void WakeOne(object monitor) => Kernel.Current.Runtime.Waiters.Find(waiter => waiter.Value == monitor)?.Value = null;

    [Hook("Lock::PulseAll()", "EventWaitHandle::Set(SafeWaitHandle)")]
    public static void WakeAll(object signal)
    {
        foreach (var waiter in Kernel.Current.Runtime.Waiters)
        {
            waiter.Value = waiter.Value == signal ? null : waiter.Value;
        }
    }

    [Hook("WaitHandle::WaitOneNoCheck(Int32,Boolean,Object,WaitHandleWaitSourceMap)")]
    public static long WaitOne(WaitHandle handle, int milliseconds)
    {
        var began = Kernel.Current.Now;
        while (milliseconds != 0 && !handle.SafeWaitHandle.IsClosed)
        {
            if (handle.WaitOne(0))
            {
                return 1;
            }

            if (!WaitFor(handle.SafeWaitHandle, Left(began, milliseconds)))
            {
                return 0;
            }
        }

        return Hook.Real;
    }

    [Hook("WaitHandle::WaitMultiple(WaitHandle[],Boolean,Int32)")]
    public static long WaitMany(WaitHandle[]? handles, int waitsForAll, int milliseconds)
    {
        var began = Kernel.Current.Now;
        while (handles is { Length: > 0 } && Array.TrueForAll(handles, static handle => handle is { SafeWaitHandle.IsClosed: false }))
        {
            var result =
                waitsForAll == 0 ? WaitHandle.WaitAny(handles, 0)
                : WaitHandle.WaitAll(handles, 0) ? 0
                : WaitHandle.WaitTimeout;
            if (result != WaitHandle.WaitTimeout || Left(began, milliseconds) == 0)
            {
                return result;
            }

            Kernel.Current.Sleep(1);
        }

        return Hook.Real;
    }

    private static double Left(TimeSpan began, int milliseconds) =>
        milliseconds < 0 ? milliseconds : Math.Max(0, milliseconds - (Kernel.Current.Now - began).TotalMilliseconds);

    private static bool WaitFor(object signal, double milliseconds)
    {
        var kernel = Kernel.Current;
        var waiter = new StrongBox<object?>(signal);
        kernel.Runtime.Waiters.Add(waiter);
        var isWoken = kernel.Wait(() => waiter.Value is null, milliseconds);
        kernel.Runtime.Waiters.Remove(waiter);
        return isWoken;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_owningThreadId")]
    private static extern ref int OwnerOf(Lock gate);
}
