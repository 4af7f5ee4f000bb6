using Wetware.Core;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Consensus;

/// <summary>Flushes the log on its own thread, so that no other work delays a sync. Snapshots are stored on the thread pool.</summary>
internal sealed class LogThread : ILogScheduler, IDisposable
{
    // The maximum number of turns (iterations) of the Raft loop that this thread runs after a flush, so that the next flush does not wait
    // for long.
    private const int TurnsMax = 3;

    private readonly RaftLoop _loop;

    // A SemaphoreSlim would spin before it sleeps, after each flush, and take a third of the processor time of a small write.
    private readonly Wakeup _start = new();
    private readonly Thread _thread;

    // Guards the number of snapshots that are being stored or read.
    private readonly object _gate = new();
    private int _storing;
    private Action? _flush;
    private volatile bool _isStopping;

    public LogThread(RaftLoop loop)
    {
        _loop = loop;
        _thread = loop.Jobs.Guard.CreateThread("wetware-log", Run);
        _thread.Start();
    }

    public void Flush(Action run)
    {
        _flush = run;
        _start.Set();
    }

    public void Store(GroupId group, Func<Action> run)
    {
        Count(1);
        _loop.Jobs.Guard.Queue(
            store =>
            {
                try
                {
                    _ = _loop.Post(new RaftEvent(RaftEventKind.Call, group) { Subject = store() });
                }
                finally
                {
                    Count(-1);
                }
            },
            run
        );
    }

    public void Fetch(GroupId group, Func<Action> read) =>
        _loop.Readers.Prefetch(() => _loop.Post(new RaftEvent(RaftEventKind.Call, group) { Subject = read() }, TurnsMax));

    /// <summary>
    /// Waits for the current flush and for the snapshots in progress, so that nothing is written afterwards, and ends the thread. The Raft
    /// loop must have ended.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            while (_storing > 0)
            {
                Monitor.Wait(_gate);
            }
        }

        _isStopping = true;
        _start.Set();
        _thread.Join();
        _start.Dispose();
    }

    private void Count(int more)
    {
        lock (_gate)
        {
            _storing += more;
            Monitor.PulseAll(_gate);
        }
    }

    private void Run()
    {
        while (!_isStopping)
        {
            _start.Wait();
            if (Interlocked.Exchange(ref _flush, null) is { } flush)
            {
                flush();
                _ = _loop.Post(new RaftEvent(RaftEventKind.Flushed, default), TurnsMax);
            }
        }
    }
}
