using Wetware.Core.Threading;

namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// Measures for how long the thread pool has run no new work, because the application blocks all its threads. It queues a probe (an empty
/// work item) only while other work waits, so an idle pool is not woken. Owned by the Raft loop.
/// </summary>
internal sealed class ThreadPoolMonitor : IWorkItem
{
    private volatile bool _isProbing;
    private int _ticks;

    /// <summary>Called at each tick.</summary>
    /// <returns>The number of ticks for which the probe has waited. A pause of the whole process adds only one.</returns>
    public int Tick()
    {
        _ticks = _isProbing ? _ticks + 1 : 0;
        if (!_isProbing && ThreadPool.PendingWorkItemCount > 0)
        {
            _isProbing = true;
            Guard.Queue(this);
        }

        return _ticks;
    }

    void IWorkItem.Run() => _isProbing = false;
}
