using Wetware.Core.Threading;

namespace Wetware.Rpc;

/// <summary>
/// Throttles a peer's wasteful calls: those that fail or are canceled, and those that raise the peer's number of open calls to a new peak
/// above 1,024. When such calls exceed their rate, the connection pauses its reads, so the peer waits and no call is lost. Other calls are
/// not limited. An instance belongs to one connection over a socket, with or without TLS. Safe for concurrent use.
/// </summary>
internal sealed class CallPace
{
    /// <summary>
    /// The number of open calls that do not count against the rate limit. Above it, each call that sets a new peak is charged once.
    /// </summary>
    private const int FreeCalls = 1024;

    /// <summary>
    /// Open calls are also charged by size, as one call per this many bytes, because the garbage collector pauses all threads while it
    /// moves their memory.
    /// </summary>
    private const int CallBytes = 2048;

    /// <summary>
    /// The shortest pause. Shorter ones are deferred, because waking a thread for each call would cost more than the call.
    /// </summary>
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(4);

    /// <summary>The longest pause, so that a throttled connection still notices that it was closed, and answers liveness checks.</summary>
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(0.5);

    private readonly TokenBucketLimiter _rate;
    private int _failed;

    // The peaks of open calls and of their memory. Only the receiving thread uses these fields.
    private int _openMost = FreeCalls;
    private long _bytesMost;

    /// <summary>Creates a throttle with its own rate limit.</summary>
    /// <param name="callsPerSecond">The allowed rate of wasteful calls, which is also the size of a burst.</param>
    /// <param name="time">The clock.</param>
    public CallPace(int callsPerSecond, TimeProvider time)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(callsPerSecond);
        ArgumentNullException.ThrowIfNull(time);
        _rate = new TokenBucketLimiter(callsPerSecond, burst: callsPerSecond, time);
    }

    /// <summary>
    /// Creates a throttle for another connection of the same peer. Both share one rate limit, but each has its own 1,024 uncharged open
    /// calls.
    /// </summary>
    /// <param name="other">The throttle of an earlier connection.</param>
    public CallPace(CallPace other)
    {
        ArgumentNullException.ThrowIfNull(other);
        _rate = other._rate;
    }

    /// <summary>Called on the receiving thread before each pause. If it returns false, the pause is skipped.</summary>
    public Func<bool> MayPause { get; init; } = static () => true;

    internal void Failed() => Interlocked.Increment(ref _failed);

    /// <summary>Whether <see cref="NextPause"/> must be called. The connection checks this after each received message.</summary>
    /// <param name="open">The number of open calls.</param>
    internal bool IsDue(int open) => Volatile.Read(ref _failed) > 0 || open > _openMost;

    /// <summary>Charges the wasteful calls since the last check, and returns how long the connection must pause its reads.</summary>
    /// <param name="open">The number of open calls.</param>
    /// <param name="bytes">The bytes of memory that this process holds for the peer.</param>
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
