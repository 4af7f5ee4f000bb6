using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// Catches the tasks and continuations that one thread gives to the thread pool. The runtime puts them into the thread's local queue if it
/// has one, so this class gives the thread a local queue that is not registered with the pool, and that no other thread can steal from. No
/// other thread is affected.
/// </summary>
internal sealed class PoolCapture(Func<object?> pop, Action<Task, Thread?> runTask)
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly FieldInfo? s_action = typeof(Task).GetField("m_action", Any);

    /// <summary>The method by which the thread pool runs a task.</summary>
    public const string ExecuteName = "ExecuteDirectly";

    /// <summary>
    /// Installs the queue on the calling thread. Returns null if this .NET runtime does not have the private members that are needed. Such
    /// work then runs on the real pool, which the scheduler reports.
    /// </summary>
    [SuppressMessage("Usage", "CA1816", Justification = "The finalizer would unregister a queue that was never registered.")]
    public static PoolCapture? TryInstall()
    {
        var type = typeof(ThreadPool).Assembly.GetType("System.Threading.ThreadPoolWorkQueueThreadLocals");
        if (
            type?.GetField("threadLocals", Any) is not { } current
            || type.GetField("workStealingQueue", Any) is not { } local
            || local.FieldType.GetMethod("LocalPop", Any) is not { } pop
            || typeof(Task).GetMethod(ExecuteName, Any, [typeof(Thread)]) is not { } run
            || typeof(ThreadPool).GetField("s_workQueue", Any)?.GetValue(null) is not { } pool
        )
        {
            return null;
        }

        var (locals, queue) = (RuntimeHelpers.GetUninitializedObject(type), Activator.CreateInstance(local.FieldType, nonPublic: true));
        GC.SuppressFinalize(locals);
        local.SetValue(locals, queue);
        type.GetField("workQueue", Any)?.SetValue(locals, pool);
        type.GetField("assignedGlobalWorkItemQueue", Any)?.SetValue(locals, pool.GetType().GetField("workItems", Any)?.GetValue(pool));
        current.SetValue(null, locals);
        return new(pop.CreateDelegate<Func<object?>>(queue), run.CreateDelegate<Action<Task, Thread?>>());
    }

    /// <summary>
    /// Removes the newest work item from the queue; null for none. Only the thread that installed the queue may call this.
    /// </summary>
    public Action? Take() => pop() is { } item ? Runner(item) : null;

    /// <summary>Runs the task that the calling thread has just started, here and now.</summary>
    public void RunLatest() => runTask((Task)pop()!, null);

    private Action Runner(object item) => item is Task task ? () => Run(task) : ((IThreadPoolWorkItem)item).Execute;

    private void Run(Task task)
    {
        // A task such as Task.Run(source.Cancel) runs no rewritten code, so nothing else would show it in the trace.
        if (ControlledThread.Current is { Scheduler.Observer: not null } thread && s_action?.GetValue(task) is { } action)
        {
            thread.Scheduler.Note(thread, StepKind.Start, reference: action);
        }

        runTask(task, Thread.CurrentThread);
    }
}
