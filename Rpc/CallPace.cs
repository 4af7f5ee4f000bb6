using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// Slows down a peer whose calls do it no good: calls that fail, and calls that only add to a pile of more than 1,024 open ones. Beyond
/// their rate, the connection stops reading for a while, so the peer waits and loses nothing. Other calls are not limited. It belongs to
/// one connection over a socket, with or without TLS. Safe for concurrent use.
/// </summary>
/// <param name="callsPerSecond">The rate of such calls. As many pass at once.</param>
/// <param name="time">The clock.</param>
public sealed class CallPace(int callsPerSecond, TimeProvider time)
{
    /// <summary>Open calls that cost nothing. A peer that needs more pays once for each.</summary>
    private const int FreeCalls = 1024;

    /// <summary>The connection notices its end after this time at the latest, and answers checks.</summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(0.5);

    private readonly int _rate = callsPerSecond > 0 ? callsPerSecond : throw new ArgumentOutOfRangeException(nameof(callsPerSecond));
    private int _failed;

    // Only the receiver uses these.
    private int _openMost = FreeCalls;
    private double _credit = callsPerSecond;
    private long _creditAt = time.GetTimestamp();

    /// <summary>Called on the receiving thread before each pause. It returns false for a peer that must not wait.</summary>
    public Func<bool> MayPause { get; init; } = static () => true;

    internal void Failed() => Interlocked.Increment(ref _failed);

    /// <summary>Called after each batch of received messages, with the number of open calls.</summary>
    /// <returns>How long not to read.</returns>
    internal TimeSpan NextPause(int open)
    {
        if (Volatile.Read(ref _failed) == 0 && open <= _openMost)
        {
            return TimeSpan.Zero;
        }

        var (now, calls) = (time.GetTimestamp(), Interlocked.Exchange(ref _failed, 0) + Math.Max(0, open - _openMost));
        Invariant.Check(calls > 0);
        var credit = Math.Min(_rate, _credit + (time.GetElapsedTime(_creditAt, now).TotalSeconds * _rate)) - calls;
        (_credit, _creditAt, _openMost) = (Math.Max(credit, -_rate * s_pauseMax.TotalSeconds), now, Math.Max(_openMost, open));
        return _credit < 0 && MayPause() ? TimeSpan.FromMilliseconds(Math.Ceiling(-_credit * 1000 / _rate)) : TimeSpan.Zero;
    }
}
