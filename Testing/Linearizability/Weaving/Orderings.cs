using Mono.Cecil;
using Mono.Cecil.Cil;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Weaving;

/// <summary>Says how instructions order memory.</summary>
internal static class Orderings
{
    /// <param name="group">A load or a store, preceded by its IL prefixes.</param>
    /// <param name="isWrite">Whether it is a store.</param>
    public static Ordering OfMemory(Instruction[] group, bool isWrite)
    {
        if (!Array.Exists(group, static one => one.OpCode == OpCodes.Volatile))
        {
            return Ordering.None;
        }

        return isWrite ? Ordering.Release : Ordering.Acquire;
    }

    /// <summary>For a call of the base library before which threads can switch.</summary>
    public static Ordering OfCall(MethodReference callee) =>
        (HookTable.NamespaceOf(callee.DeclaringType), callee.DeclaringType.Name, callee.Name) switch
        {
            ("System.Threading", _, "MemoryBarrierProcessWide") => Ordering.ProcessFence,
            ("System.Threading", _, "MemoryBarrier" or "ReadBarrier" or "WriteBarrier") => Ordering.Fence,
            (_, "Volatile" or "Thread", "Read" or "VolatileRead") => Ordering.Acquire,
            (_, "Volatile" or "Thread", "Write" or "VolatileWrite") => Ordering.Release,
            (_, "Interlocked" or "ImmutableInterlocked", _) => Ordering.Atomic,
            (_, "Monitor" or "Lock" or "Scope" or "SpinLock" or "ReaderWriterLockSlim", var name) => OfLock(name),
            (_, "Thread", "Start" or "UnsafeStart" or "Join" or "get_IsAlive" or "get_ThreadState" or "Interrupt") => Ordering.Library,
            (_, "Thread" or "SpinWait" or "ThreadLocal`1" or "AsyncLocal`1", _) => Ordering.None,
            (_, "Lazy`1" or "ArrayPool`1" or "MemoryPool`1" or "ConditionalWeakTable`2", _) => Ordering.Library,
            ("System.Runtime.CompilerServices", not "Unsafe", _) or ("System.Collections.Concurrent" or "System.Timers", _, _) =>
                Ordering.Library,
            var (space, _, _) => space.StartsWith("System.Threading", StringComparison.Ordinal) ? Ordering.Library : Ordering.None,
        };

    public static bool EndsAwait(MethodReference callee) =>
        callee.Name == "GetResult" && HookTable.NamespaceOf(callee.DeclaringType) == "System.Runtime.CompilerServices";

    /// <summary>Whether the call is a whole await of runtime async, which has no state machine and no <c>GetResult</c> of a task.</summary>
    public static bool IsRuntimeAwait(MethodReference callee) =>
        callee.DeclaringType.FullName == "System.Runtime.CompilerServices.AsyncHelpers"
        && callee.Name.Contains("Await", StringComparison.Ordinal);

    private static Ordering OfLock(string method)
    {
        if (method.Contains("Enter", StringComparison.Ordinal))
        {
            return Ordering.Lock;
        }

        // Monitor.Wait releases the lock. It acquires it again when the scheduler wakes the thread.
        return method.StartsWith("Exit", StringComparison.Ordinal) || method is "Dispose" or "Wait" ? Ordering.Release : Ordering.None;
    }
}
