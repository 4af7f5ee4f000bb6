namespace Wetware.Core.Threading;

/// <summary>A token that is canceled after a time or with another token, from a reused source. Dispose it once.</summary>
internal readonly struct Deadline : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _link;

    public Deadline(TimeSpan timeout, CancellationToken cancellationToken)
        : this(timeout, TimeProvider.System, cancellationToken) { }

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        // A source with the timer of another clock cannot be reset, and so never enters the pool.
        _source = time == TimeProvider.System ? Pool<CancellationTokenSource>.Rent() : new(Timeout.InfiniteTimeSpan, time);
        _source.CancelAfter(timeout);
        _link = cancellationToken.Cancels(_source);
    }

    /// <summary>
    /// The token. Its source is reused after the disposal, so work that continues must not use the token unless it was canceled.
    /// </summary>
    public CancellationToken Token => _source.Token;

    public bool IsOver => _source.IsCancellationRequested;

    public void Dispose()
    {
        _link.Dispose();
        if (_source.TryReset())
        {
            Pool<CancellationTokenSource>.Return(_source);
        }
        else
        {
            _source.Dispose();
        }
    }
}
