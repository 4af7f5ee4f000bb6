using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks that hand new threads and the work items of the thread pool to the scheduler, each assigned to its simulated process.
/// </summary>
internal static class ThreadHooks
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
    private const string Frame = "System.Runtime.CompilerServices.Continuation";

    private static readonly FieldInfo s_callerOfFrame = Type.GetType(Frame, throwOnError: true)!.GetField("Next")!;

    [Hook("ThreadPoolWorkQueue::Enqueue(Object,Boolean)", "ThreadPoolWorkQueue::EnqueueAtHighPriority(Object)")]
    public static long Enqueue(object _, object item)
    {
        Queue((item is Task task ? OwnerOf(task) : null) ?? OsProcess.Current, item);
        Kernel.Current.Point();
        return 0;
    }

    /// <summary>
    /// Resumes an async method in the simulated process that owns it. On another process's thread, it would pause or die with that process.
    /// </summary>
    [Hook("AsyncStateMachineBox`1::MoveNext(Thread)", "RuntimeAsyncTask`1::DispatchContinuations()")]
    public static long Continue(Task method)
    {
        if (OwnerOf(method) is not { } owner || owner == OsProcess.Current)
        {
            return Hook.Real;
        }

        Queue(owner, method);
        return 0;
    }

    [Hook("ThreadPool::NotifyThreadBlocked()", "ThreadPool::NotifyWorkItemProgress()", "ThreadPool::get_PendingWorkItemCount()")]
    public static long IgnoreRealPool() => 0;

    [Hook("Thread::get_IsThreadPoolThread()")]
    public static long IsPooled(Thread thread) => thread == Thread.CurrentThread && ControlledThread.Current!.IsPooled ? 1 : 0;

    [Hook("Thread::StartCore()")]
    public static void Start(Thread thread)
    {
        if (typeof(Thread).GetField("_startHelper", Private)!.GetValue(thread) is not { } helper)
        {
            return;
        }

        var kernel = Kernel.Current;
        var start = helper.GetType().GetField("_start", Private)!;
        var argument = helper.GetType().GetField("_startArg", Private)!.GetValue(helper);
        var body = start.GetValue(helper);
        Action run = body is ThreadStart plain ? plain.Invoke : () => ((ParameterizedThreadStart)body!)(argument);
        var controlled = kernel.NewThread(OsProcess.Current, thread.Name ?? ((Delegate)body!).Method.Name, run, isPooled: false);
        kernel.Runtime.Threads[thread] = controlled;
        start.SetValue(helper, new ThreadStart(kernel.Scheduler.Adopt(controlled)));
    }

    [Hook("Thread::get_IsAlive()")]
    public static long IsAlive(Thread thread) =>
        Kernel.Current.Runtime.Threads.TryGetValue(thread, out var controlled) ? Convert.ToInt64(!controlled.HasEnded) : Hook.Real;

    [Hook("Thread::Join(Int32)")]
    public static long Join(Thread thread, int milliseconds) =>
        Kernel.Current.Runtime.Threads.TryGetValue(thread, out var controlled)
            ? Convert.ToInt64(Kernel.Current.Wait(() => controlled.HasEnded, milliseconds))
            : Hook.Real;

    [Hook("Thread::Sleep(Int32)")]
    public static long Sleep(int milliseconds)
    {
        if (milliseconds <= 0 && milliseconds != Timeout.Infinite)
        {
            return milliseconds == 0 ? Yield() : Hook.Real;
        }

        Kernel.Current.Sleep(milliseconds);
        return 0;
    }

    [Hook("Thread::Yield()", "Thread::SpinWait(Int32)")]
    public static long Yield()
    {
        Kernel.Current.Yield();
        return 1;
    }

    internal static void Queue(OsProcess process, object item) =>
        process.Queue(
            item.GetType().ToString(),
            item is Task task ? () => ExecuteDirectly(task, Thread.CurrentThread) : ((IThreadPoolWorkItem)item).Execute
        );

    private static OsProcess? OwnerOf(Task task)
    {
        if (ContextOf(task) is not { } context || IsDefault(context))
        {
            return null;
        }

        // Swap the context field directly: ExecutionContext.Run would raise the change notifications of AsyncLocal values.
        ref var current = ref ContextOf(Thread.CurrentThread);
        var before = current;
        current = context;
        var owner = Kernel.Current.Runtime.Owner.Value;
        current = before;
        return owner;
    }

    /// <summary>
    /// The context in which a suspended async method continues. The task of a state machine holds it. With runtime async, the task holds a
    /// chain of frames, and those of the runtime's own helpers have none.
    /// </summary>
    private static ExecutionContext? ContextOf(Task task)
    {
        var state = StateOf(task);
        for (; s_callerOfFrame.DeclaringType!.IsInstanceOfType(state); state = s_callerOfFrame.GetValue(state))
        {
            if (TryGetExecutionContext(state, out var context))
            {
                return context;
            }
        }

        return state as ExecutionContext;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool TryGetExecutionContext([UnsafeAccessorType(Frame)] object frame, out ExecutionContext? context);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ExecuteDirectly(Task task, Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_stateObject")]
    private static extern ref object? StateOf(Task task);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_executionContext")]
    private static extern ref ExecutionContext? ContextOf(Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_IsDefault")]
    private static extern bool IsDefault(ExecutionContext context);
}
