namespace Wetware.Core.Threading;

/// <summary>Adds timeouts to tokens. On a hot path, <see cref="Deadline"/> does so without allocating.</summary>
internal static class Timeouts
{
    /// <summary>A new source that is canceled with the token, or after a time. The caller disposes it.</summary>
    public static CancellationTokenSource WithTimeout(this CancellationToken token, TimeSpan timeout)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(token);
        source.CancelAfter(timeout);
        return source;
    }

    /// <summary>The same, by a given clock.</summary>
    public static CancellationTokenSource WithTimeout(this CancellationToken token, TimeSpan timeout, TimeProvider time) =>
        new Linked(timeout, time, token);

    /// <summary>The base library links only sources that use the system's clock.</summary>
    private sealed class Linked : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration _link;

        public Linked(TimeSpan timeout, TimeProvider time, CancellationToken token)
            : base(Timeout.InfiniteTimeSpan, time)
        {
            CancelAfter(timeout);
            _link = token.UnsafeRegister(static source => ((Linked)source!).Cancel(), this);
        }

        protected override void Dispose(bool disposing)
        {
            _link.Dispose();
            base.Dispose(disposing);
        }
    }
}
