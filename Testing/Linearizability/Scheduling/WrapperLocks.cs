using System.Collections;
using System.Reflection;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// The locks of the base library's synchronized wrappers, such as <c>Console.Out</c>. Code that is not rewritten takes them inside each call,
/// and the user's code can take them too, as in <c>lock (Console.Out)</c>. So a call first waits in the scheduler until its lock is free.
/// </summary>
internal static class WrapperLocks
{
    /// <summary>Notes the lock that the thread's next call takes if this is one of its operands.</summary>
    public static void Expect(ControlledThread thread, object operand)
    {
        if (operand is TextWriter or TextReader or Stream or ICollection && IsWrapper(operand.GetType()))
        {
            thread.WrapperLock = operand switch
            {
                ICollection collection => collection.SyncRoot,
                Stream => operand.GetType().GetField("_stream", BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(operand),
                _ => operand,
            };
            thread.NeedsWrapperLock = true;
        }
    }

    /// <summary>Call it after the last thread switch before the call.</summary>
    public static void Await(ControlledThread thread)
    {
        if (thread is { NeedsWrapperLock: true, WrapperLock: { } gate })
        {
            thread.NeedsWrapperLock = false;
            thread.Scheduler.Block(thread, gate, () => !thread.Scheduler.Threads.Exists(other => other != thread && Holds(other, gate)));
        }
    }

    /// <summary>Whether the wrapper holds its lock while it calls rewritten code, such as the writer behind it or a <c>ToString</c>.</summary>
    public static bool IsHeldInside(ControlledThread thread) =>
        thread.WrapperLock is { } gate && Monitor.IsEntered(gate) && !Holds(thread, gate);

    private static bool Holds(ControlledThread thread, object gate) => thread.Locks.Contains(gate, ReferenceEqualityComparer.Instance);

    private static bool IsWrapper(Type type) =>
        type.Name.StartsWith("Sync", StringComparison.Ordinal) && type.Namespace is "System.IO" or "System.Collections";
}
