using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The timeout of one request. It is paused while the download waits for this node's resources, because the server is not at fault.
/// </summary>
internal sealed class FetchDeadline : IDisposable
{
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _end;
    private readonly CancellationTokenRegistration _link;
    private TimeSpan _left;
    private long? _since;

    public FetchDeadline(TimeSpan limit, TimeProvider time, CancellationToken stop)
    {
        (_time, _left, _since, _end) = (time, limit, time.GetTimestamp(), new(limit, time));
        _link = stop.Cancels(_end);
    }

    public CancellationToken Token => _end.Token;

    /// <summary>Expires the timeout now. The request is aborted on another thread.</summary>
    public void Expire() => _ = _end.CancelAsync();

    public void Pause()
    {
        Invariant.Check(_since is not null);
        (_left, _since) = (_left - _time.GetElapsedTime(_since.Value), null);
        _end.CancelAfter(Timeout.InfiniteTimeSpan);
    }

    public void Resume()
    {
        Invariant.Check(_since is null);
        _since = _time.GetTimestamp();
        _end.CancelAfter(_left > TimeSpan.Zero ? _left : TimeSpan.Zero);
    }

    public void Dispose()
    {
        _link.Dispose();
        _end.Dispose();
    }
}
