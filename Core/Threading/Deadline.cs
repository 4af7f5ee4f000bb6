namespace Wetware.Core.Threading;

/// <summary>
/// A cancellation token with a timeout, linked to another token. Its source comes from a pool, so dispose it exactly once.
/// </summary>
internal readonly struct Deadline : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _link;

    public Deadline(TimeSpan timeout, CancellationToken cancellationToken)
        : this(timeout, TimeProvider.System, cancellationToken) { }

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        // Only sources on the system clock are pooled. A source with a custom TimeProvider cannot be reset for reuse.
        _source = time == TimeProvider.System ? Pool<CancellationTokenSource>.Rent() : new(Timeout.InfiniteTimeSpan, time);
        _source.CancelAfter(timeout);
        _link = cancellationToken.Cancels(_source);
    }

    /// <summary>
    /// The token. After this struct is disposed of, the token's source is reused, unless it was canceled. So work that continues after the
    /// disposal may keep the token only if the token was canceled.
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
