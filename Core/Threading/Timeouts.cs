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
}
