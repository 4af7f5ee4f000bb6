using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// A visit in progress (the fetching and processing of one URL), as its worker sees it. The visit reports when it waits for a server, and
/// the worker can abort that wait.
/// </summary>
/// <param name="message">The queue message with the URL, which the worker has leased.</param>
/// <param name="started">The timestamp of its start.</param>
/// <param name="bodies">Limits how many of the worker's visits hold a whole body.</param>
/// <param name="lend">Called when the visit begins to wait, so that its worker can start another one.</param>
internal sealed class RunningVisit(LeasedMessage message, long started, SemaphoreSlim bodies, Action lend)
{
    private readonly Lock _gate = new();
    private volatile FetchDeadline? _request;
    private bool _hasBody;

    public LeasedMessage Message => message;

    public long Started => started;

    public Task Task { get; set; } = Task.CompletedTask;

    /// <summary>
    /// Whether the visit must return its URL to the queue without a request, because retries already make up their allowed share of the
    /// concurrent visits.
    /// </summary>
    public bool IsDeferred { get; init; }

    public bool IsRepeated => message.Attempts > 1;

    /// <summary>Whether the visit is waiting for a server. Meanwhile, its worker can run another visit.</summary>
    public bool IsWaiting => _request is not null;

    /// <summary>Whether a server has sent the headers of a response to this visit.</summary>
    public bool HasAnswer
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public void BeginRequest(FetchDeadline deadline)
    {
        _request = deadline;
        lend();
    }

    /// <summary>Records that the visit no longer waits for a server. Call it before the request's deadline is disposed.</summary>
    public void EndRequest()
    {
        lock (_gate)
        {
            _request = null;
        }
    }

    /// <summary>Makes the visit's request time out now, if it is still waiting.</summary>
    public void Preempt()
    {
        lock (_gate)
        {
            _request?.Expire();
            _request = null;
        }
    }

    /// <summary>
    /// Waits until a replicated key that another visit holds as a lock has changed or expired. Meanwhile, this visit's worker can run
    /// another visit. The wait lasts at most <c>HostLock.RenewMilliseconds</c>, and <c>Preempt</c> ends it early.
    /// </summary>
    /// <param name="store">The store that contains the key.</param>
    /// <param name="held">The key, which expires after <paramref name="now"/>.</param>
    /// <param name="now">The time of the cluster's replicated clock, in milliseconds.</param>
    /// <param name="time">Times the wait.</param>
    /// <param name="stop">Cancels the call.</param>
    public async Task WaitForChangeAsync(ICrawlStore store, KeyValue held, ulong now, TimeProvider time, CancellationToken stop)
    {
        var longest = TimeSpan.FromMilliseconds((long)Math.Min(held.Expires - now, HostLock.RenewMilliseconds));
        using var deadline = new FetchDeadline(longest, time, stop);
        BeginRequest(deadline);
        await store.WhenChangedAsync([held], deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        EndRequest();
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>Waits until the visit may hold a whole body in memory. It keeps this right until its outcome is stored.</summary>
    public async Task AcquireBodyAsync(CancellationToken cancellationToken)
    {
        EndRequest();
        if (!_hasBody)
        {
            await bodies.WaitAsync(cancellationToken).ConfigureAwait(false);
            _hasBody = true;
        }
    }

    public void ReleaseBody()
    {
        if (_hasBody)
        {
            _hasBody = false;
            bodies.Release();
        }
    }
}
