using Wetware.Core;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A thread on Linux that runs or compiles a program. That thread must dispose this object before it ends. Safe for concurrent use.
/// </summary>
internal sealed class ProgramThread(int id, PeerId account, int[] all, Action<ProgramThread> left) : IDisposable
{
    // A child process that uses less processor time than this between two samples counts as idle. Even a waiting one uses a little.
    private static readonly TimeSpan s_idleTime = TimeSpan.FromMilliseconds(2);

    private readonly Lock _lock = new();
    private TimeSpan _sampled;
    private bool _wasRunnable;
    private bool _isFree;
    private int[]? _processors;

    public int Id => id;

    public PeerId Account => account;

    /// <summary>
    /// The WebAssembly store of the program. If the program runs in a child process, as a component does, that process counts as a part of
    /// this thread.
    /// </summary>
    public Store? Store { get; set; }

    public TimeSpan ProcessorTime =>
        LinuxThreads.ProcessorTime(Id) + (Child is > 0 and var child ? LinuxThreads.ProcessorTime(child, isProcess: true) : default);

    public long ChildBytes => Child is > 0 and var child ? LinuxThreads.PrivateBytes(child) : 0;

    /// <summary>
    /// An estimate of the program's memory in bytes: one page for each page fault of the thread, plus the memory of its child process.
    /// </summary>
    public long TouchedBytes => (LinuxThreads.Status(Id).PageFaults * Environment.SystemPageSize) + ChildBytes;

    private int Child => Store?.ChildProcessId ?? 0;

    private int[] Ids => Child is > 0 and var child ? [Id, .. LinuxThreads.List(child)] : [Id];

    /// <summary>
    /// Whether the thread is running or waiting for a processor. If it has used no processor time since it last slept, /proc is not read.
    /// Only one thread at a time may call this.
    /// </summary>
    public bool SampleRunnable()
    {
        var time = ProcessorTime;
        var hasRun = (time - _sampled).Duration() > (Child > 0 ? s_idleTime : TimeSpan.Zero);
        (_wasRunnable, _sampled) = ((_wasRunnable || hasRun) && Array.Exists(Ids, static id => LinuxThreads.Status(id).IsRunnable), time);
        return _wasRunnable;
    }

    /// <summary>Sets the processors on which the thread and its child process may run.</summary>
    /// <param name="processors">Where it may run; null for everywhere.</param>
    public void Confine(int[]? processors)
    {
        lock (_lock)
        {
            // A child process that starts during this call can inherit the old processor affinity. So the affinity of a busy child is set
            // again even if it has not changed.
            if (!_isFree && (!processors.AsSpan().SequenceEqual(_processors) || (_wasRunnable && Child > 0)))
            {
                _processors = processors;
                foreach (var each in Ids)
                {
                    LinuxThreads.Confine(each, processors ?? all);
                }
            }
        }
    }

    /// <summary>
    /// Moves a confined thread to the first processor, away from the busy programs, so that a killed program ends at once. If it keeps
    /// running, the next sample confines it again.
    /// </summary>
    public void Hurry()
    {
        lock (_lock)
        {
            if (_processors is not null)
            {
                Confine(all[..1]);
            }
        }
    }

    public void Dispose()
    {
        Invariant.Check(LinuxThreads.Current == Id);
        lock (_lock)
        {
            Confine(null);
            _isFree = true;
        }

        left(this);
    }
}
