namespace Wetware.Core.Threading;

/// <summary>
/// A weighted semaphore that is fair between keys, such as accounts. The waiters of one key are served in order, and the keys round-robin,
/// however many waiters each has. A caller acquires the semaphore while the weight in use is below the capacity, whatever its own weight.
/// So the latest holder can take the total above the capacity, and a heavy caller never starves. Safe for concurrent use.
/// Invariant: a caller waits only while the capacity is used up or its key has the most holders allowed.
/// </summary>
/// <param name="capacity">Callers wait while the total weight in use is at least this.</param>
/// <param name="holdersPerKey">
/// The maximum number of callers with one key that hold the semaphore at once. Further callers with that key wait.
/// </param>
internal sealed class FairSemaphore<TKey>(long capacity, int holdersPerKey)
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, int> _holders = [];

    // The key that is served next comes first. Invariant: no list is empty.
    private OrderedDictionary<TKey, LinkedList<Waiter>>? _waiting;
    private long _used;

    public bool TryAcquire(TKey key, long weight = 1)
    {
        lock (_lock)
        {
            var holders = _holders.GetValueOrDefault(key);
            if (_used >= capacity || holders == holdersPerKey)
            {
                return false;
            }

            (_holders[key], _used) = (holders + 1, _used + weight);
            return true;
        }
    }

    /// <summary>Waits to acquire the semaphore. Unless the wait is canceled, the caller must later release the same weight.</summary>
    public async Task AcquireAsync(TKey key, long weight, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> waiter;
        lock (_lock)
        {
            if (TryAcquire(key, weight))
            {
                return;
            }

            (_waiting ??= []).TryAdd(key, []);
            waiter = _waiting[key].AddLast(new Waiter(weight));
        }

        using var registration = Guard.Unowned.Register(
            () => _ = Withdraw(key, waiter) && waiter.Value.TrySetCanceled(cancellationToken),
            cancellationToken
        );
        await waiter.Value.Task.ConfigureAwait(false);
    }

    /// <summary>Runs a job with the weight 1.</summary>
    public async Task<T> RunAsync<T>(TKey key, Func<Task<T>> job, CancellationToken cancellationToken)
    {
        await AcquireAsync(key, weight: 1, cancellationToken).ConfigureAwait(false);
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            return await job().ConfigureAwait(false);
        }
        finally
        {
            Release(key);
        }
    }

    public void Release(TKey key, long weight = 1)
    {
        lock (_lock)
        {
            _used -= weight;
            Invariant.Check(_used >= 0 && (--_holders[key] > 0 || _holders.Remove(key)));
            MoveToBack(key);
            for (var at = 0; at < _waiting?.Count && _used < capacity; at++)
            {
                var (next, waiters) = _waiting.GetAt(at);
                if (waiters.First is { } waiter && TryAcquire(next, waiter.Value.Weight))
                {
                    Withdraw(next, waiter);
                    MoveToBack(next);
                    waiter.Value.SetResult();
                    at--;
                }
            }
        }
    }

    private void MoveToBack(TKey key)
    {
        if (_waiting is not null && _waiting.Remove(key, out var waiters))
        {
            _waiting.Add(key, waiters);
        }
    }

    /// <returns>Whether the waiter was still queued. False if it holds the semaphore already.</returns>
    private bool Withdraw(TKey key, LinkedListNode<Waiter> waiter)
    {
        lock (_lock)
        {
            var own = waiter.List;
            own?.Remove(waiter);
            return own is not null && (own.Count > 0 || _waiting!.Remove(key));
        }
    }

    private sealed class Waiter(long weight) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Weight => weight;
    }
}
