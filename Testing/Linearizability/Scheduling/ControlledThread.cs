using System.Diagnostics;

namespace Wetware.Linearizability.Scheduling;

/// <summary>A thread or a work item of one run. It runs only when its <see cref="Scheduling.Scheduler"/> says so.</summary>
internal sealed class ControlledThread(Scheduler scheduler, int id, string name, Action body)
{
    private bool _isInterrupted;

    /// <summary>
    /// The controlled thread that the caller runs on. Null on an ordinary thread, where rewritten code behaves like the original.
    /// </summary>
    [field: ThreadStatic]
    public static ControlledThread? Current { get; set; }

    public Scheduler Scheduler => scheduler;

    public int Id => id;

    public string Name => name;

    public Action Body => body;

    /// <summary>Whether this is a work item of the thread pool, which runs on any free real thread (a carrier).</summary>
    public bool IsPooled { get; init; }

    /// <summary>The simulated process that the thread belongs to; null unless the cluster simulator has started it.</summary>
    public object? Owner { get; init; }

    public Carrier? Carrier { get; set; }

    public bool HasStarted { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>
    /// The thread whose execution context has flowed to this one, such as the thread whose await this work item continues.
    /// </summary>
    public ControlledThread? Origin { get; set; }

    /// <summary>
    /// The id of what the thread is doing, such as one call of the test. Recorded thread switches refer to it; see <see cref="Switch"/>.
    /// </summary>
    public int Activity { get; set; } = -id - 2;

    public int Steps { get; set; }

    /// <summary>The place in the code (the site) that the thread passed last, or before which it is stopped.</summary>
    public SiteId Site { get; set; }

    /// <summary>
    /// The condition that the thread waits for; null if it can run. Any thread may evaluate it, so it must not call rewritten code.
    /// </summary>
    public Func<bool>? Until { get; set; }

    /// <summary>The lock, task or other object that it waits for.</summary>
    public object? Resource { get; set; }

    /// <summary>A wait for a pulse that still counts while the thread takes its lock again; null if there is none.</summary>
    public object? EndingWait { get; set; }

    /// <summary>The mode, such as read or write, in which the thread is waiting for a lock that has several modes.</summary>
    public object? Request { get; set; }

    /// <summary>
    /// How often the scheduler chose another thread although this one could run, since this one was last chosen. A choice after a yield
    /// counts several times.
    /// </summary>
    public int PassedOver { get; set; }

    /// <summary>Above zero while it must not be preempted, as in a static constructor, for which the runtime holds a lock.</summary>
    public int AtomicDepth { get; set; }

    /// <summary>Whether its steps are traced and checked: it is neither in an atomic section nor in a quiet <see cref="SetUp"/>.</summary>
    public bool IsWatched => AtomicDepth == 0 && !scheduler.SetUp.IsQuiet;

    /// <summary>The concurrent dictionary that it has called last. See <see cref="DictionaryLocks"/>.</summary>
    public object? Dictionary { get; set; }

    /// <summary>The lock of the synchronized wrapper that it has called last. See <see cref="WrapperLocks"/>.</summary>
    public object? WrapperLock { get; set; }

    /// <summary>Whether its next call takes <see cref="WrapperLock"/>.</summary>
    public bool NeedsWrapperLock { get; set; }

    /// <summary>How often it has spun within atomic sections.</summary>
    public int AtomicSpins { get; set; }

    public List<object> Locks { get; } = [];

    /// <summary>The vector clock of the accesses that happen before the thread's next step.</summary>
    public VectorClock Clock { get; set; }

    /// <summary>The thread's index in vector clocks; negative until one is assigned.</summary>
    public int Slot { get; set; } = -1;

    /// <summary>The timer that has started or woken this thread, directly or through the thread that started it.</summary>
    public VirtualTimer? Cause { get; set; }

    /// <summary>Whether a timer has started or woken it, and it has not run since.</summary>
    public bool IsDue { get; set; }

    /// <summary>Whether it has taken no step since it began a call, or a statement of the test's own class.</summary>
    public bool IsBetweenCalls { get; set; }

    /// <summary>Where it was when its run was aborted.</summary>
    public StackTrace? Stack { get; set; }

    /// <summary>Makes the thread's current wait throw, or its next wait if it is not waiting.</summary>
    public void Interrupt()
    {
        _isInterrupted = true;
        Until = null;
    }

    public void ThrowIfInterrupted()
    {
        if (_isInterrupted)
        {
            _isInterrupted = false;
            throw new ThreadInterruptedException();
        }
    }
}
