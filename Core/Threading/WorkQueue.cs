using System.Collections.Concurrent;

namespace Wetware.Core.Threading;

/// <summary>
/// Starts many short work items in the order in which they were added, on as few threads as possible. While items wait, another thread of
/// the pool is always scheduled, so an item that blocks delays no other. Safe for concurrent use.
/// </summary>
internal sealed class WorkQueue : IWorkItem
{
    private readonly ConcurrentQueue<IWorkItem> _items = new();
    private bool _isScheduled;

    /// <summary>Adds an item. The caller must then call <see cref="Run"/> or <see cref="Schedule"/>.</summary>
    public void Add(IWorkItem item) => _items.Enqueue(item);

    /// <summary>Runs the items on this thread.</summary>
    public void Run()
    {
        while (_items.TryDequeue(out var item))
        {
            // The plain read saves an atomic write for each item. A thread that is scheduled already will find the remaining items.
            if (!Volatile.Read(ref _isScheduled) && !_items.IsEmpty)
            {
                Schedule();
            }

            item.Execute();
        }
    }

    /// <summary>Lets the thread pool run the items.</summary>
    public void Schedule()
    {
        if (!Interlocked.Exchange(ref _isScheduled, true))
        {
            Guard.Queue(this);
        }
    }

    void IWorkItem.Run()
    {
        Interlocked.Exchange(ref _isScheduled, false);
        Run();
    }
}
