using Wetware.Core.Threading;

namespace Wetware.Host.Consensus.Storage;

/// <summary>
/// The threads that read cold (uncached) data for all groups of a node, so that no read depends on the application's thread pool. They
/// start on demand, and end when idle. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Reads have three priorities, from high to low: those that block the replicated state, prefetches for commands, and queries. So a
/// thousand cold queries delay a committed command by at most one read. A read that the Raft loop waits for gets a thread even if all
/// others hang.
/// </remarks>
internal sealed class ReaderPool(Guard guard)
{
    /// <summary>The maximum number of threads. It is exceeded only for reads on which a replicated state is blocked.</summary>
    public const int CountMax = 4;

    private static readonly TimeSpan s_idleMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_queryTimeout = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly Queue<Action> _awaited = new();
    private readonly Queue<Action> _prefetches = new();
    private readonly Queue<Action> _queries = new();
    private int _count;
    private int _idle;

    /// <summary>
    /// Catches and reports the exceptions of the reader threads, and of other threads that work on the node's payload files.
    /// </summary>
    public Guard Guard => guard;

    /// <summary>Starts a thread.</summary>
    public Action<Thread> Start { get; init; } = static thread => thread.UnsafeStart();

    /// <summary>Starts a read on which a group's replicated state is blocked. Each state waits for at most one read at a time.</summary>
    public void RunAtOnce(Action read) => Add(_awaited, read);

    /// <summary>Starts a read that a command will need.</summary>
    public void Prefetch(Action read) => Add(_prefetches, read);

    /// <summary>Reads for a query. Returns false after a failure or a timeout.</summary>
    public async Task<bool> TryQueryAsync(Func<bool> read, TimeProvider time)
    {
        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(_queries, () => done.TrySetResult(!done.Task.IsCompleted && read()));
        try
        {
            return await done.Task.WaitAsync(s_queryTimeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A read that has not begun is skipped.
            done.TrySetResult(false);
            return false;
        }
    }

    private void Add(Queue<Action> queue, Action read)
    {
        lock (_gate)
        {
            queue.Enqueue(read);
            Monitor.Pulse(_gate);
            var waiting = _awaited.Count + _prefetches.Count + _queries.Count;
            if (_count < CountMax ? waiting > _idle : queue == _awaited && queue.Count > _idle)
            {
                // Counted only once it runs. The start throws if the process has reached its limit of threads.
                Start(guard.CreateThread("wetware-reader", Work));
                _count++;
            }
        }
    }

    private void Work()
    {
        while (Take() is { } read)
        {
            read();
        }
    }

    /// <returns>Null if the thread must end.</returns>
    private Action? Take()
    {
        lock (_gate)
        {
            Action? read;
            var isPulsed = true;
            while (!TryDequeue(out read) && isPulsed)
            {
                _idle++;
                isPulsed = Monitor.Wait(_gate, s_idleMax);
                _idle--;
            }

            _count -= read is null ? 1 : 0;
            return read;
        }
    }

    private bool TryDequeue(out Action? read) =>
        _awaited.TryDequeue(out read) || _prefetches.TryDequeue(out read) || _queries.TryDequeue(out read);
}
