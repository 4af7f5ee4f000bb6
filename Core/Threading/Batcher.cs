namespace Wetware.Core.Threading;

/// <summary>
/// Groups concurrent requests into batches, in the order of their arrival. No timer is involved: a request starts at once if the limit on
/// batches in flight allows, and otherwise shares a later batch with the other waiting requests. Safe for concurrent use.
/// </summary>
/// <param name="isOrdered">Whether a batch may start only after StartAsync has completed for the previous batch.</param>
internal abstract class Batcher<T>(bool isOrdered = false)
{
    private readonly Lock _gate = new();
    private readonly Queue<(T Request, int Bytes)> _waiting = new();
    private int _inFlight;
    private bool _isStarting;

    /// <summary>
    /// The number of requests that wait for a batch. It is meant for <see cref="AllowsBatch"/>, which runs under the lock.
    /// </summary>
    protected int Waiting => _waiting.Count;

    /// <summary>The request that has waited longest. It is meant for <see cref="AllowsBatch"/>, which is called only if there is one.</summary>
    protected T Next => _waiting.Peek().Request;

    /// <summary>The total size of the waiting requests, by <see cref="SizeOf"/>.</summary>
    protected long WaitingBytes { get; private set; }

    protected void Add(T request)
    {
        var bytes = SizeOf(request);
        List<T>? batch;
        lock (_gate)
        {
            _waiting.Enqueue((request, bytes));
            WaitingBytes += bytes;
            batch = TryForm(hasCompleted: false);
        }

        Dispatch(batch);
    }

    /// <summary>Reports the end of a batch, and starts the next one. Must be called once for each batch.</summary>
    protected void Complete() => Dispatch(Take(hasCompleted: true, hasStarted: false));

    /// <summary>
    /// Starts a batch if <see cref="AllowsBatch"/> allows it. Call it when a condition for which <c>AllowsBatch</c> returned false has
    /// changed.
    /// </summary>
    protected void Reconsider() => Dispatch(Take(hasCompleted: false, hasStarted: false));

    /// <summary>Returns a batch's list to the pool. Call it when the list is no longer used.</summary>
    protected static void Recycle(List<T> batch)
    {
        batch.Clear();
        Pool<List<T>>.Return(batch);
    }

    /// <summary>Decides whether the waiting requests start a batch now. Runs under the lock.</summary>
    /// <param name="inFlight">The number of batches in flight.</param>
    /// <param name="hasCompleted">Whether a batch has just ended.</param>
    protected abstract bool AllowsBatch(int inFlight, bool hasCompleted);

    /// <summary>Decides whether a batch has room for the next request. Runs under the lock.</summary>
    /// <param name="batch">The batch; not empty.</param>
    /// <param name="next">The request.</param>
    /// <param name="bytes">The combined size of the batch and the request, by <see cref="SizeOf"/>.</param>
    protected virtual bool Fits(List<T> batch, T next, long bytes) => true;

    protected virtual int SizeOf(T request) => 0;

    /// <summary>
    /// Starts a batch. When the returned task completes, <see cref="AllowsBatch"/> is called again for the waiting requests. Must not throw.
    /// </summary>
    protected abstract ValueTask StartAsync(List<T> batch);

    private void Dispatch(List<T>? batch)
    {
        if (batch is not null)
        {
            _ = DispatchAsync(batch);
        }
    }

    private async Task DispatchAsync(List<T> first)
    {
        for (var batch = first; batch is not null; batch = Take(hasCompleted: false, hasStarted: true))
        {
            await StartAsync(batch).ConfigureAwait(false);
        }
    }

    private List<T>? Take(bool hasCompleted, bool hasStarted)
    {
        lock (_gate)
        {
            _inFlight -= hasCompleted ? 1 : 0;
            _isStarting &= !hasStarted;
            Invariant.Check(_inFlight >= 0);
            return TryForm(hasCompleted);
        }
    }

    /// <summary>Takes the requests of the next batch; null if none may start. Runs under the lock.</summary>
    private List<T>? TryForm(bool hasCompleted)
    {
        if (_waiting.Count == 0 || _isStarting || !AllowsBatch(_inFlight, hasCompleted))
        {
            return null;
        }

        _inFlight++;
        _isStarting = isOrdered;
        var batch = Pool<List<T>>.Rent();
        var bytes = 0L;
        while (_waiting.TryPeek(out var next) && (batch.Count == 0 || Fits(batch, next.Request, bytes + next.Bytes)))
        {
            batch.Add(_waiting.Dequeue().Request);
            bytes += next.Bytes;
        }

        WaitingBytes -= bytes;
        return batch;
    }
}
