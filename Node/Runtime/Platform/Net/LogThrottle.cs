using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Rate-limits the log lines for an event that other hosts can cause. It allows a short burst, and then one line per interval, with the
/// number of omitted lines. Safe for concurrent use.
/// </summary>
/// <param name="linesAtOnce">The number of lines that can be logged at once.</param>
/// <param name="secondsEach">The time until another line is allowed.</param>
/// <param name="clock">The clock for the time between lines.</param>
internal sealed class LogThrottle(int linesAtOnce, int secondsEach, TimeProvider clock)
{
    private readonly TokenBucketLimiter _seconds = new(tokensPerSecond: 1, burst: (long)linesAtOnce * secondsEach, clock);
    private int _leftOut;

    /// <summary>Returns whether a line may be logged now.</summary>
    /// <param name="leftOut">The number of omitted lines since the last allowed one.</param>
    public bool TryTake(out int leftOut)
    {
        var isAllowed = _seconds.TryAcquire(secondsEach);
        leftOut = isAllowed ? Interlocked.Exchange(ref _leftOut, 0) : Interlocked.Increment(ref _leftOut);
        return isAllowed;
    }
}
