using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Rpc.Link;

/// <summary>
/// Detects a peer that sends nothing while calls wait for it, because it is frozen or disconnected. Calls may take any time: the watch
/// sends a question that a living peer answers at once.
/// </summary>
internal sealed class SilenceWatch : IDisposable
{
    /// <summary>The number of checks in silence before the peer counts as lost. The question is sent at the first one.</summary>
    public const int LooksMax = 4;

    private readonly Func<Signs> _look;
    private readonly Action _ask;
    private readonly Action _lose;
    private readonly Timer _timer;
    private Signs _last;
    private int _silent;

    // When the incomplete frame began or the peer last heard of it; 0 between frames. Only the receiver uses it.
    private long _receivingSince;

    /// <param name="silence">How long the peer may be silent.</param>
    /// <param name="look">Returns the current signs of activity.</param>
    /// <param name="ask">Sends the question.</param>
    /// <param name="lose">Closes the connection.</param>
    public SilenceWatch(TimeSpan silence, Func<Signs> look, Action ask, Action lose)
    {
        Invariant.Check(silence > TimeSpan.Zero);
        (_look, _ask, _lose) = (look, ask, lose);

        // All connections check at the same moments, so that they share a wake-up.
        var interval = silence / LooksMax;
        var first = interval - TimeSpan.FromTicks(Stopwatch.GetElapsedTime(0).Ticks % Math.Max(1, interval.Ticks));
        _timer = new Timer(static watch => ((SilenceWatch)watch!).Look(), this, first, interval);
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>
    /// Compares the current state with that of the last check. The watch counts checks instead of time. So after a pause of this process,
    /// messages that arrived meanwhile are handled before the next check.
    /// </summary>
    public void Look()
    {
        var now = _look();
        // A peer cannot answer before it has received a long message completely.
        var isAlive = now.Received != _last.Received || now.BytesToSend < _last.BytesToSend;
        _last = now;
        _silent = isAlive || !now.IsAwaited ? 0 : _silent + 1;
        if (_silent == 1)
        {
            _ask();
        }
        else if (_silent == LooksMax)
        {
            _lose();
        }
    }

    /// <summary>
    /// Sends the question now and then while a long frame arrives. The peer's own question waits behind that frame, in buffers that it
    /// cannot see, so it would take this side for frozen.
    /// </summary>
    public void PartReceived()
    {
        var now = Stopwatch.GetTimestamp();
        if (_receivingSince == 0)
        {
            _receivingSince = now;
        }
        else if (Stopwatch.GetElapsedTime(_receivingSince, now).TotalMilliseconds >= Limits.KeepAliveMilliseconds)
        {
            _receivingSince = now;
            _ask();
        }
    }

    public void FrameReceived() => _receivingSince = 0;

    /// <summary>Signs of life.</summary>
    /// <param name="Received">How often bytes have arrived.</param>
    /// <param name="BytesToSend">The number of bytes that the peer has not yet received.</param>
    /// <param name="IsAwaited">Whether calls wait for the peer.</param>
    internal readonly record struct Signs(long Received, long BytesToSend, bool IsAwaited);
}
