using Wetware.Core.Threading;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The threads that read ahead for all groups of a node, so that commands do not depend on the application's thread pool. They start on
/// demand, and end when idle. Safe for concurrent use.
/// </summary>
internal sealed class PrefetchThreads(Guard guard)
{
    public const int CountMax = 4;

    private static readonly TimeSpan s_idleMax = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly Queue<Action> _waiting = new();
    private int _count;
    private int _idle;

    public void Run(Action work)
    {
        lock (_gate)
        {
            _waiting.Enqueue(work);
            Monitor.Pulse(_gate);
            if (_waiting.Count > _idle && _count < CountMax)
            {
                _count++;
                guard.CreateThread("wetware-fetch", Work).UnsafeStart();
            }
        }
    }

    private void Work()
    {
        while (Take() is { } work)
        {
            work();
        }
    }

    private Action? Take()
    {
        lock (_gate)
        {
            for (var isPulsed = true; isPulsed && _waiting.Count == 0; _idle--)
            {
                _idle++;
                isPulsed = Monitor.Wait(_gate, s_idleMax);
            }

            if (!_waiting.TryDequeue(out var work))
            {
                _count--;
            }

            return work;
        }
    }
}
