using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for threads, their ids, spinning and the thread pool. A controlled thread is one that runs only when the test's scheduler lets it.
/// </summary>
internal static class ThreadHooks
{
    /// <summary>
    /// The processor count that rewritten code sees. It is the same on every host, because the number of lock stripes in a table often
    /// depends on it.
    /// </summary>
    private const int Processors = 4;

    /// <summary>The spins after which <see cref="System.Threading.SpinWait"/> yields on a computer with several cores.</summary>
    private const int SpinsBeforeYield = 10;

    [Replaces(typeof(Environment))]
    public static int ProcessorCount() => Processors;

    [Replaces(typeof(Environment))]
    public static int CurrentManagedThreadId() => (ControlledThread.Current?.Carrier!.Number + 1) ?? Environment.CurrentManagedThreadId;

    [Replaces(typeof(Thread))]
    public static int GetCurrentProcessorId() => CurrentManagedThreadId() % Processors;

    [Replaces]
    public static int ManagedThreadId(Thread thread) =>
        thread == Thread.CurrentThread ? CurrentManagedThreadId() : (Started(thread)?.Carrier!.Number + 1) ?? thread.ManagedThreadId;

    [Replaces(typeof(Thread))]
    public static Thread CurrentThread() => (ControlledThread.Current is { } own ? Attached(own) as Thread : null) ?? Thread.CurrentThread;

    [Replaces(typeof(Thread))]
    public static Thread NewThread(ThreadStart body) => NewThread(body, 0);

    [Replaces(typeof(Thread))]
    public static Thread NewThread(ThreadStart body, int stackBytes) => NewThread(_ => body(), stackBytes);

    [Replaces(typeof(Thread))]
    public static Thread NewThread(ParameterizedThreadStart body) => NewThread(body, 0);

    /// <summary>Creates a thread object that stands for a controlled thread. The real thread is never started.</summary>
    [Replaces(typeof(Thread))]
    public static Thread NewThread(ParameterizedThreadStart body, int stackBytes)
    {
        var thread = new Thread(body, stackBytes);
        ControlledThread.Current?.Scheduler.Attached[thread] = body;
        return thread;
    }

    [Replaces]
    public static void Start(Thread thread) => Start(thread, null);

    [Replaces]
    public static void UnsafeStart(Thread thread) => Start(thread, null);

    [Replaces]
    public static void UnsafeStart(Thread thread, object? state) => Start(thread, state);

    [Replaces]
    public static void Start(Thread thread, object? state)
    {
        switch (Attached(thread))
        {
            case ParameterizedThreadStart body:
                var scheduler = ControlledThread.Current!.Scheduler;
                var started = scheduler.Start(InContext(() => body(state)));
                scheduler.Attached[thread] = started;
                scheduler.Attached[started] = thread;
                break;
            case ControlledThread:
                throw new ThreadStateException("the thread has been started already");
            default:
                thread.Start(state);
                break;
        }
    }

    [Replaces]
    public static bool IsAlive(Thread thread) => !Started(thread)?.HasEnded ?? thread.IsAlive;

    [Replaces]
    public static ThreadState ThreadState(Thread thread) =>
        Started(thread) switch
        {
            null => thread.ThreadState,
            { HasEnded: true } => System.Threading.ThreadState.Stopped,
            var started => (thread.ThreadState & System.Threading.ThreadState.Background)
                | (started.Until is null ? System.Threading.ThreadState.Running : System.Threading.ThreadState.WaitSleepJoin),
        };

    [Replaces]
    public static void Interrupt(Thread thread)
    {
        if (Started(thread) is { } started)
        {
            started.Interrupt();
        }
        else
        {
            thread.Interrupt();
        }
    }

    [Replaces]
    public static void Join(Thread thread) => Join(thread, WaitLimit.Of());

    [Replaces]
    public static bool Join(Thread thread, WaitLimit limit)
    {
        if (Started(thread) is not { } started)
        {
            return thread.Join(limit.Time);
        }

        limit.Await(thread, () => started.HasEnded);
        if (started.HasEnded && ControlledThread.Current is { } own)
        {
            own.Clock = own.Clock.Join(started.Clock);
        }

        return started.HasEnded;
    }

    [Replaces(typeof(Thread))]
    public static void Sleep(WaitLimit limit)
    {
        if (limit.Time == TimeSpan.Zero)
        {
            Yield();
        }
        else if (limit.Await(null, static () => false) is not 0 and var time)
        {
            Thread.Sleep(time);
        }
    }

    [Replaces(typeof(Thread))]
    public static bool Yield()
    {
        if (ControlledThread.Current is not { } thread)
        {
            return Thread.Yield();
        }

        thread.Scheduler.Spin(thread, isCertain: true);
        return true;
    }

    /// <summary>Does nothing on a controlled thread: the rewritten loop around the call already lets other threads run.</summary>
    [Replaces(typeof(Thread))]
    public static void SpinWait(int iterations) => Thread.SpinWait(ControlledThread.Current is null ? iterations : 0);

    [Replaces]
    public static void SpinOnce(ref SpinWait spinner)
    {
        // Increment the spin count, which is the only field of SpinWait.
        Unsafe.As<SpinWait, int>(ref spinner)++;
        if (NextSpinWillYield(ref spinner))
        {
            Yield();
        }
    }

    [Replaces]
    public static void SpinOnce(ref SpinWait spinner, int _) => SpinOnce(ref spinner);

    [Replaces]
    public static bool NextSpinWillYield(ref SpinWait spinner) => spinner.Count >= SpinsBeforeYield;

    [Replaces(typeof(SpinWait))]
    public static bool SpinUntil(Func<bool> condition, WaitLimit limit)
    {
        for (var started = ClockHooks.GetTimestamp(); !condition(); )
        {
            if (!SpinWithin(started, limit.Time))
            {
                return false;
            }
        }

        return true;
    }

    [Replaces(typeof(ThreadPool))]
    public static bool QueueUserWorkItem(WaitCallback work) => QueueUserWorkItem(work, null);

    [Replaces(typeof(ThreadPool))]
    public static bool QueueUserWorkItem(WaitCallback work, object? state) => QueueUserWorkItem(work.Invoke, state, preferLocal: false);

    [Replaces(typeof(ThreadPool))]
    public static bool QueueUserWorkItem<T>(Action<T> work, T state, bool preferLocal) =>
        ThreadPool.QueueUserWorkItem(work, state, IsLocal(preferLocal));

    [Replaces(typeof(ThreadPool))]
    public static bool UnsafeQueueUserWorkItem(WaitCallback work, object? state) =>
        UnsafeQueueUserWorkItem(work.Invoke, state, preferLocal: false);

    [Replaces(typeof(ThreadPool))]
    public static bool UnsafeQueueUserWorkItem<T>(Action<T> work, T state, bool preferLocal) =>
        ThreadPool.UnsafeQueueUserWorkItem(work, state, IsLocal(preferLocal));

    [Replaces(typeof(ThreadPool))]
    public static bool UnsafeQueueUserWorkItem(IThreadPoolWorkItem work, bool preferLocal) =>
        ThreadPool.UnsafeQueueUserWorkItem(work, IsLocal(preferLocal));

    /// <summary>Yields to other threads. Returns false if the timeout has passed.</summary>
    public static bool SpinWithin(long started, TimeSpan timeout)
    {
        Yield();
        return timeout < TimeSpan.Zero || ClockHooks.GetElapsedTime(started) < timeout;
    }

    public static Action InContext(Action work) =>
        ExecutionContext.Capture() is { } context ? () => ExecutionContext.Run(context, _ => work(), null) : work;

    public static object? Attached(object? key) => key is null ? null : ControlledThread.Current?.Scheduler.Attached.GetValueOrDefault(key);

    private static ControlledThread? Started(Thread thread) => Attached(thread) as ControlledThread;

    /// <summary>
    /// Whether to use the local work queue. A controlled thread always does, so that <see cref="PoolCapture"/> catches the item.
    /// </summary>
    private static bool IsLocal(bool preferLocal) => preferLocal || ControlledThread.Current is not null;
}
