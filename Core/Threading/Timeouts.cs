namespace Wetware.Core.Threading;

/// <summary>Adds timeouts to tokens. On a hot path, <see cref="Deadline"/> does so without allocating.</summary>
internal static class Timeouts
{
    private static readonly GuardedCancellation<CancellationTokenSource> s_cancel = new(Guard.Unowned, static source => source.Cancel());

    /// <summary>Passes the cancellation of a token on to a source, until the result is disposed.</summary>
    public static CancellationTokenRegistration Cancels(this CancellationToken token, CancellationTokenSource source) =>
        s_cancel.Register(source, token);

    /// <summary>A new source that is canceled with the token, or after a time. The caller disposes it.</summary>
    public static CancellationTokenSource WithTimeout(this CancellationToken token, TimeSpan timeout)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(token);
        source.CancelAfter(timeout);
        return source;
    }

    /// <summary>A new source that is canceled with the token, or after a time on the given clock. The caller disposes it.</summary>
    public static CancellationTokenSource WithTimeout(this CancellationToken token, TimeSpan timeout, TimeProvider time) =>
        new Linked(timeout, time, token);

    /// <summary>A linked source with its own clock. The linked sources of .NET always use the system's clock.</summary>
    private sealed class Linked : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration _link;

        public Linked(TimeSpan timeout, TimeProvider time, CancellationToken token)
            : base(Timeout.InfiniteTimeSpan, time)
        {
            CancelAfter(timeout);
            _link = token.Cancels(this);
        }

        protected override void Dispose(bool disposing)
        {
            _link.Dispose();
            base.Dispose(disposing);
        }
    }
}
