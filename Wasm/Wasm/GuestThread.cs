using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm;

/// <summary>
/// Creates threads with enough stack for a guest's nested calls and for the host code that runs when the guest is at its deepest.
/// </summary>
public static unsafe class GuestThread
{
    /// <summary>
    /// The head-room: spare bytes of stack below a guest's stack limit. They are used by the JIT, by exceptions, by host functions, and by
    /// a guest frame that starts just above the limit.
    /// </summary>
    internal const int HeadroomBytes = 512 << 10;

    /// <summary>Bytes of stack that the thread uses before a guest starts.</summary>
    private const int StartBytes = 64 << 10;

    [ThreadStatic]
    private static nuint _floor;

    /// <summary>
    /// Creates a thread on which a store with <paramref name="options"/> has its full <see cref="StoreOptions.StackBytes"/>. The caller
    /// starts it.
    /// </summary>
    internal static Thread Create(Action body, StoreOptions options)
    {
        ArgumentNullException.ThrowIfNull(body);
        ArgumentNullException.ThrowIfNull(options);
        var size = options.StackBytes + HeadroomBytes + StartBytes + SignalStack.Bytes;
        return Guard.Unowned.CreateThread("guest", () => Run(body, size), size);
    }

    /// <summary>
    /// Enlarges the futex table of the process, so that waking a thread stays fast while thousands of guest threads are waiting. From Linux
    /// 6.17 on, that table has four slots for each processor, and every wake-up searches the waiters of one slot. On other systems, this
    /// does nothing. The change affects the whole process, so the library never makes it by itself. The call can block for some tens of
    /// milliseconds.
    /// </summary>
    public static void GrowFutexTable() => HostThread.GrowFutexTable();

    /// <summary>Bytes of stack that a guest can have on this thread, with at least half of the head-room below them.</summary>
    internal static long Room()
    {
        byte here;
        return _floor == 0 ? StoreOptions.ForeignStackBytesMax : (long)&here - (long)_floor - (HeadroomBytes / 2);
    }

    /// <summary>
    /// Returns the 64 KiB of stack below the current frame to the operating system, because earlier, deeper calls may have touched those
    /// pages.
    /// </summary>
    internal static void TrimStack()
    {
        // The stack that the system call itself may use below the current frame.
        const int MarginBytes = 2 << 10;
        byte here;
        var end = ((nuint)(&here) - MarginBytes) & ~((nuint)Environment.SystemPageSize - 1);
        if (_floor != 0 && end > _floor + HeadroomBytes)
        {
            HostThread.Discard(end - StartBytes, StartBytes);
        }
    }

    /// <summary>The lowest address at which a guest's frame may start on this thread.</summary>
    internal static nuint Limit(int stackBytes)
    {
        byte here;
        var top = (nuint)(&here);
        if (_floor == 0)
        {
            return top - (nuint)Math.Min(stackBytes, StoreOptions.ForeignStackBytesMax);
        }

        return Math.Max(_floor + HeadroomBytes, top - (nuint)stackBytes);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Run(Action body, int size)
    {
        byte here;
        _floor = (nuint)(&here) - (nuint)size + StartBytes + SignalStack.Bytes;
        Invariant.Check(_floor < (nuint)(&here));
        using var signals = new SignalStack(_floor - SignalStack.Bytes);
        MappingBudget.Process.Add(MappingBudget.PerThread);
        body();
        MappingBudget.Process.Add(-MappingBudget.PerThread);
    }
}
