using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Link;

/// <summary>
/// Detects a peer that sends nothing while calls wait for it, because it is frozen or disconnected. Calls may take any time: this class
/// sends a ping, a request that a live peer answers at once.
/// </summary>
internal sealed class SilenceWatch : IDisposable
{
    /// <summary>
    /// The number of consecutive checks without a sign of life after which the peer is considered lost. The ping is sent at the first check
    /// that finds no sign of life.
    /// </summary>
    public const int LooksMax = 4;

    private readonly Func<Signs> _look;
    private readonly Action _ask;
    private readonly Action _lose;
    private readonly TimeSpan _interval;
    private readonly ITimer _timer;
    private Signs _last;
    private int _silent;

    // When the incomplete frame began to arrive, or when the last keep-alive was sent for it; 0 between frames. Only the receiving thread
    // uses it.
    private long _receivingSince;

    /// <param name="silence">How long the peer may be silent.</param>
    /// <param name="guard">Runs the timer of the checks, and handles their exceptions.</param>
    /// <param name="look">Returns the current signs of activity.</param>
    /// <param name="ask">Sends the ping.</param>
    /// <param name="lose">Closes the connection.</param>
    public SilenceWatch(TimeSpan silence, Guard guard, Func<Signs> look, Action ask, Action lose)
    {
        Invariant.Check(silence > TimeSpan.Zero);
        (_look, _ask, _lose) = (look, ask, lose);
        _interval = TimeSpan.FromTicks(Math.Max(silence.Ticks / LooksMax, TimeSpan.TicksPerMillisecond));
        _timer = guard.CreateTimer(TimeProvider.System, OnTimer);
    }

    /// <summary>
    /// Starts the checks. They send pings, so the transport must have started. After <see cref="Dispose"/>, this method does nothing.
    /// </summary>
    public void Start() => Schedule(TimeSpan.Zero);

    public void Dispose() => _timer.Dispose();

    /// <summary>
    /// Compares the current state with that of the last check. The watch counts checks instead of time. So a long pause of this process
    /// counts as only one check, and the messages that arrived meanwhile can be handled before the next.
    /// </summary>
    public void Look()
    {
        var now = _look();
        // Progress in sending also counts as a sign of life, because a peer cannot answer before it has received all of a long message.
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
    /// Sends a periodic ping as a keep-alive while a long frame arrives. The peer's own ping is stuck behind that frame, in buffers that
    /// the peer cannot see, so the peer would otherwise conclude that this side is frozen.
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

    // A periodic timer would queue one check for each period in which the thread pool is starved. These would then run at the same
    // time, and count a living peer as silent. So each check schedules the next.
    private void OnTimer()
    {
        Look();
        Schedule(_interval / 2);
    }

    // All connections check at multiples of the interval, so that they share a wake-up.
    private void Schedule(TimeSpan delayMin)
    {
        var earliest = Stopwatch.GetElapsedTime(0) + delayMin;
        _timer.Change(delayMin + _interval - TimeSpan.FromTicks(earliest.Ticks % _interval.Ticks), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Signs of life.</summary>
    /// <param name="Received">The number of reads that have returned bytes.</param>
    /// <param name="BytesToSend">The size in bytes of the messages that this side has not yet written to the transport.</param>
    /// <param name="IsAwaited">Whether calls or callbacks wait for the peer.</param>
    internal readonly record struct Signs(long Received, long BytesToSend, bool IsAwaited);
}
