using Wetware.Core.Threading;

namespace Wetware.Rpc;

/// <summary>
/// Slows down a peer whose calls do it no good: calls that fail or are canceled, and calls that only add to a pile of more than 1,024 open
/// ones. Beyond their rate, the connection pauses after every few of them, so the peer waits and loses nothing. Other calls are not
/// limited. It belongs to one connection over a socket, with or without TLS. Safe for concurrent use.
/// </summary>
public sealed class CallPace
{
    /// <summary>Open calls that cost nothing. A peer that needs more pays once for each.</summary>
    private const int FreeCalls = 1024;

    /// <summary>A call on the pile counts once for so many bytes, because the garbage collector pauses all threads to move them.</summary>
    private const int CallBytes = 2048;

    /// <summary>A shorter pause is put off, because waking a thread for each call would cost more than the call.</summary>
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(4);

    /// <summary>The connection notices its end after this time at the latest, and answers checks.</summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(0.5);

    private readonly TokenBucketLimiter _rate;
    private int _failed;

    // Only the receiver uses these.
    private int _openMost = FreeCalls;
    private long _bytesMost;

    /// <summary>A pace with a rate of its own.</summary>
    /// <param name="callsPerSecond">The rate of such calls. As many pass at once.</param>
    /// <param name="time">The clock.</param>
    public CallPace(int callsPerSecond, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(callsPerSecond);
        ArgumentNullException.ThrowIfNull(time);
        _rate = new TokenBucketLimiter(callsPerSecond, burst: callsPerSecond, time);
    }

    /// <summary>A pace for a further connection of the same peer. Both share one rate. Each has its own free calls.</summary>
    /// <param name="other">The pace of an earlier connection.</param>
    public CallPace(CallPace other)
    {
        ArgumentNullException.ThrowIfNull(other);
        _rate = other._rate;
    }

    /// <summary>Called on the receiving thread before each pause. It returns false for a peer that must not wait.</summary>
    public Func<bool> MayPause { get; init; } = static () => true;

    internal void Failed() => Interlocked.Increment(ref _failed);

    /// <summary>Whether <see cref="NextPause"/> must be called. Asked after each received message.</summary>
    /// <param name="open">The number of open calls.</param>
    internal bool IsDue(int open) => Volatile.Read(ref _failed) > 0 || open > _openMost;

    /// <summary>Returns how long not to read.</summary>
    /// <param name="open">The number of open calls.</param>
    /// <param name="bytes">The memory that the peer holds.</param>
    internal TimeSpan NextPause(int open, long bytes)
    {
        long piled = Math.Max(0, open - _openMost);
        if (piled > 0)
        {
            piled = Math.Max(piled, _bytesMost > 0 ? (bytes - _bytesMost) / CallBytes : 0);
            (_openMost, _bytesMost) = (open, Math.Max(_bytesMost, bytes));
        }

        var debt = _rate.Reserve(piled + Interlocked.Exchange(ref _failed, 0), s_pauseMax);
        return debt >= s_pauseMin && MayPause() ? debt : TimeSpan.Zero;
    }
}
