using System.Runtime.ExceptionServices;
using Wetware.Core.Threading;

namespace Wetware.Raft.Log.Files;

/// <summary>Runs disk work on a dedicated thread, because the work can block for too long to use the thread pool.</summary>
internal sealed class DiskWork : IBackgroundWork
{
    private readonly Thread _thread;
    private ExceptionDispatchInfo? _failure;
    private volatile bool _isDone;

    public DiskWork(Action work)
    {
        _thread = Guard.Unowned.CreateThread("log segments", () => Run(work));
        _thread.Start();
    }

    public bool IsDone => _isDone;

    public void Wait()
    {
        _thread.Join();
        _failure?.Throw();
    }

    private void Run(Action work)
    {
        try
        {
            work();
        }
#pragma warning disable CA1031 // Wait throws every exception again.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }

        _isDone = true;
    }
}
