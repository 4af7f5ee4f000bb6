using System.Reflection;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// A simulated process: the threads, work items and descriptors of a program. When it ends, its threads stay blocked for ever, and run no
/// cleanup.
/// </summary>
internal sealed class OsProcess(Kernel kernel, Computer computer, int id)
{
    /// <summary>
    /// The longest time for which <c>Pause</c> waits until no thread of the process is preempted. It needs a limit, because a spinning
    /// thread is preempted again and again.
    /// </summary>
    private const int SettleMilliseconds = 10 * Kernel.StallMillisecondsMax;

    private readonly List<ControlledThread> _suspended = [];

    public static OsProcess Current => (OsProcess)ControlledThread.Current!.Owner!;

    public Kernel Kernel => kernel;

    public Computer Computer => computer;

    public int Id => id;

    public bool IsPaused { get; private set; }

    public bool HasEnded { get; private set; }

    /// <summary>
    /// The number of its threads that are currently preempted: stopped by the scheduler although they could run. Such a thread may hold a
    /// lock in a static field, which all simulated processes share.
    /// </summary>
    public int Preempted { get; set; }

    /// <summary>The assembly whose <c>Main</c> the process runs; null if it runs no application's <c>Main</c>.</summary>
    public Assembly? EntryAssembly { get; set; }

    public ContentFiles Content
    {
        get => field ??= new([AppContext.BaseDirectory], IsAll: false);
        set;
    }

    /// <summary>Called with the builder of each generic host (IHost) that the process builds, and then with the built host.</summary>
    public Action<object?>? OnHosting { get; set; }

    /// <summary>The visibility timeout (the length of a message lease) of the queue consumer that the process has started last.</summary>
    public TimeSpan? Visibility { get; set; }

    public static string Describe(ControlledThread thread) => $"'{thread.Name}' of {(thread.Owner as OsProcess)?.Computer.Name}";

    /// <summary>Adds an item to its thread pool.</summary>
    public void Queue(string name, Action work)
    {
        if (!HasEnded)
        {
            (IsPaused ? _suspended : kernel.Scheduler.Threads).Add(kernel.NewThread(this, name, work, isPooled: true));
        }
    }

    /// <summary>
    /// Starts async code that belongs to this process. The code must handle its own exceptions, because nothing awaits its task.
    /// </summary>
    public void Spawn(Func<Task> work) => Queue("main", () =>
        {
            kernel.Runtime.Owner.Value = this;
            _ = work();
        });

    /// <summary>Stops its threads, except the calling one.</summary>
    public void Pause()
    {
        kernel.Wait(() => Preempted == 0 || IsPaused, SettleMilliseconds);
        IsPaused = true;
        _suspended.AddRange(kernel.Scheduler.Threads.FindAll(IsOwn));
        kernel.Scheduler.Threads.RemoveAll(IsOwn);

        bool IsOwn(ControlledThread thread) => thread.Owner == this && thread != ControlledThread.Current;
    }

    public void Resume()
    {
        IsPaused = HasEnded;
        kernel.Scheduler.Threads.AddRange(_suspended);
        _suspended.Clear();
    }

    public void Kill()
    {
        Pause();
        HasEnded = true;
        _suspended.Clear();
        kernel.Descriptors.CloseAll(this);
    }
}
