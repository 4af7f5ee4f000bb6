using System.Runtime.CompilerServices;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// The calls that are inserted between the instructions of rewritten code. A <c>site</c> is the id of the place of the call.
/// </summary>
internal static class Probes
{
    public static void Point(int site)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Point(thread, new(site));
        }
    }

    /// <summary>Called before each statement and branch of the user's code. Threads do not switch here.</summary>
    public static void Statement(int site)
    {
        if (ControlledThread.Current is { Scheduler.IsAborting: false } thread)
        {
            thread.Scheduler.WatchSetUp(thread, isStatement: true);
            thread.Scheduler.Observer?.OnStatement(thread, new(site));
        }
    }

    public static void AttemptFailed(object? caught, object? earlier) =>
        ControlledThread.Current?.Scheduler.Observer?.Assertions.OnAttemptFailed(caught, earlier);

    public static void AttemptPassed(object? last) => ControlledThread.Current?.Scheduler.Observer?.Assertions.OnAttemptPassed(last);

    public static void Loop()
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Spin(thread, isCertain: false);
        }
    }

    public static void Number(long value)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Annotate(thread, value, null);
        }
    }

    public static void Reference(object? value)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Annotate(thread, null, value);
        }
    }

    public static void BeginAtomic() => ControlledThread.Current?.AtomicDepth += 1;

    public static void EndAtomic() => ControlledThread.Current?.AtomicDepth -= 1;

    public static AsyncFlowControl SuppressFlow() => ExecutionContext.SuppressFlow();

    public static void RestoreFlow(AsyncFlowControl flow) => flow.Undo();

    /// <summary>Notes the concurrent dictionary that receives the next call.</summary>
    public static void Dictionary(object? receiver) => ControlledThread.Current?.Dictionary = receiver;

    /// <summary>Notes the receiver or an argument of the next call, which might run code that is not rewritten.</summary>
    public static void Operand(object? operand, string member)
    {
        if (operand is not null && ControlledThread.Current is { } thread)
        {
            // A concurrent dictionary can also be called through an interface.
            if (DictionaryLocks.TablesOf(operand) is not null)
            {
                thread.Dictionary = operand;
            }

            // The call of a method group, such as gate.EnterWriteLock, has no site that could say how it orders memory.
            if (
                operand is Delegate { Target: { } target }
                && thread.Scheduler.Memory is not null
                && member == MemberNames.Invoked
                && ThreadSafety.Synchronizes(target.GetType())
            )
            {
                BarrierProbes.Resume();
            }

            BarrierDetector.Current?.AimCall(operand, member);
            WrapperLocks.Expect(thread, operand);
            RaceDetector.Of(thread)?.Prepare(thread, operand, member);
        }
    }

    /// <summary>Called before <c>Console.Write</c> and <c>WriteLine</c>, whose writer is no operand.</summary>
    public static void ConsoleWrite()
    {
        if (ControlledThread.Current is { } thread)
        {
            WrapperLocks.Expect(thread, Console.Out);
            WrapperLocks.Await(thread);
        }
    }

    /// <summary>
    /// Like <c>Operand</c>, for an operand that is passed by reference: a struct such as an enumerator, or a variable of a generic type.
    /// </summary>
    public static void Variable<T>(ref T operand, string member)
        where T : allows ref struct
    {
        if (!typeof(T).IsByRefLike && ControlledThread.Current is not null)
        {
            Operand(RuntimeHelpers.Box(ref Unsafe.As<T, byte>(ref operand), typeof(T).TypeHandle), member);
        }
    }

    /// <summary>
    /// Called after the probes of a call's operands. Threads can switch here if the race detector watches an operand, or if the
    /// call is a preemption point anyway.
    /// </summary>
    public static void Call(int site, bool isPoint)
    {
        if (ControlledThread.Current is { } thread)
        {
            if (RaceDetector.Of(thread) is { } races)
            {
                races.Call(thread, new(site), isPoint);
            }
            else if (isPoint && thread.Scheduler.SetUp.IsQuiet)
            {
                thread.Scheduler.Point(thread, new(site));
            }
            else if (isPoint && thread.AtomicDepth == 0)
            {
                // A timer is known by the site that sets it, which must be the same in a run without the race detector.
                thread.Site = new(site);
            }

            WrapperLocks.Await(thread);
        }
    }

    public static void External(int site) => ControlledThread.Current?.Scheduler.Observer?.OnExternalCall(new(site));

    public static void FSharpCall(int site) => ControlledThread.Current?.Scheduler.Observer?.OnFSharpCall(new(site));

    public static void Assert(bool holds, string? message)
    {
        if (!holds && ControlledThread.Current is not null)
        {
            throw new DebugAssertException(message);
        }
    }

    public static void Generated(int site)
    {
        ControlledThread.Current?.Scheduler.Observer?.OnGeneratedCode(new(site));
        Compiled();
    }

    /// <summary>
    /// Reports that the thread compiles code, which is expensive. Compilation in a static constructor is not reported, because it happens
    /// only once.
    /// </summary>
    public static void Compiled()
    {
        if (ControlledThread.Current is { AtomicDepth: 0 } thread)
        {
            thread.Scheduler.Observer?.OnCompilation();
        }
    }

    /// <summary>Tells the race detector which file the next call uses.</summary>
    public static void File(string? path, Use use)
    {
        if (!string.IsNullOrEmpty(path) && !path.Contains('\0', StringComparison.Ordinal) && ControlledThread.Current is { } thread)
        {
            RaceDetector.Of(thread)?.PrepareFile(thread, Path.GetFullPath(path), use);
        }
    }

    /// <summary>
    /// Tells the race detector which native library the next call uses. Every such call counts as a write to that library's state.
    /// </summary>
    public static void Native(string name)
    {
        if (ControlledThread.Current is { } thread)
        {
            RaceDetector.Of(thread)?.PrepareOutside(thread, name, Use.Write);
        }
    }

    /// <summary>Wraps a continuation, so that its exception fails the run instead of ending the process.</summary>
    public static Action Guard(Action continuation) =>
        () =>
        {
            try
            {
                continuation();
            }
            catch (Exception failure) when (ControlledThread.Current is { } thread)
            {
                thread.Scheduler.Fail(failure);
            }
        };

    /// <summary>
    /// Wraps a factory delegate so that threads can switch after it returns, just before the library that called it stores the result.
    /// </summary>
    public static Func<TResult>? Factory<TResult>(Func<TResult>? create, int site) =>
        create is null ? null : () => Publish(ControlledThread.Current?.Dictionary, create(), site);

    public static Func<T, TResult>? Factory<T, TResult>(Func<T, TResult>? create, int site) =>
        create is null ? null : key => Publish(ControlledThread.Current?.Dictionary, create(key), site);

    public static Func<T1, T2, TResult>? Factory<T1, T2, TResult>(Func<T1, T2, TResult>? create, int site) =>
        create is null ? null : (key, argument) => Publish(ControlledThread.Current?.Dictionary, create(key, argument), site);

    /// <summary>
    /// Wraps the selector of a LINQ query, so that the race detector sees each collection that the selector returns for enumeration.
    /// </summary>
    public static Func<T, TResult>? Selector<T, TResult>(Func<T, TResult>? select, int site) =>
        select is null ? null : item => Enumerate(select(item), site);

    public static Func<T1, T2, TResult>? Selector<T1, T2, TResult>(Func<T1, T2, TResult>? select, int site) =>
        select is null ? null : (item, index) => Enumerate(select(item, index), site);

    /// <summary>Replaces the IL instruction that discards a task without awaiting it, and reports that task.</summary>
    public static void Discard(object? dropped, int site)
    {
        if (dropped is Task { IsCompletedSuccessfully: false } task)
        {
            ControlledThread.Current?.Scheduler.Observer?.OnDiscarded(task, new(site));
        }
    }

    private static T Enumerate<T>(T items, int site)
    {
        Operand(items, MemberNames.Enumerated);
        Call(site, isPoint: false);
        return items;
    }

    private static T Publish<T>(object? dictionary, T result, int site)
    {
        // The factory may have called other dictionaries.
        Dictionary(dictionary);
        Point(site);
        return result;
    }
}
