using System.Runtime.ExceptionServices;
using Wetware.Raft.Log;

namespace Wetware.Testing.Disks;

/// <summary>
/// Background work of a simulated host. It runs at once, or when its result is needed, or after it was polled several times.
/// </summary>
internal sealed class SimulatedWork : IBackgroundWork
{
    /// <summary>The number of reads of <c>IsDone</c> after which delayed work is done. The last of them runs the work.</summary>
    private const int LooksMax = 3;

    private readonly Action _work;
    private readonly Func<bool> _isAlive;
    private readonly Func<bool> _isHeld;
    private ExceptionDispatchInfo? _failure;
    private bool _isDone;
    private int _looks;

    public SimulatedWork(Action work, Func<bool> isAlive, Func<bool> isHeld, bool isPrompt)
    {
        _work = work;
        _isAlive = isAlive;
        _isHeld = isHeld;
        if (isPrompt)
        {
            Run();
        }
    }

    public bool IsDone
    {
        get
        {
            if (!_isDone && !_isHeld() && ++_looks >= LooksMax)
            {
                Run();
            }

            return _isDone;
        }
    }

    public void Wait()
    {
        Run();
        _failure?.Throw();
    }

    private void Run()
    {
        if (_isDone || !_isAlive())
        {
            // A crashed host does no work.
            return;
        }

        _isDone = true;
        try
        {
            _work();
        }
        catch (Exception failure) when (failure is not SimulatedCrashException)
        {
            _failure = ExceptionDispatchInfo.Capture(failure);
        }
    }
}
