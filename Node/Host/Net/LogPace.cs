using Wetware.Core;

namespace Wetware.Host.Net;

/// <summary>
/// Limits how often an event is logged that other machines can cause: a few lines at once, then one from time to time, with the number of
/// those that were omitted. Safe for concurrent use.
/// </summary>
/// <param name="linesAtOnce">The number of lines that can be logged at once.</param>
/// <param name="secondsEach">The time until another line is allowed.</param>
/// <param name="clock">The clock for the time between lines.</param>
internal sealed class LogPace(int linesAtOnce, int secondsEach, TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly long _startedAt = clock.GetTimestamp();
    private TokenBucket _lines = new(1, (long)linesAtOnce * secondsEach, TimeSpan.Zero);
    private int _leftOut;

    /// <summary>Asks for a line.</summary>
    /// <param name="leftOut">The number of omitted lines since the last allowed one.</param>
    public bool TryTake(out int leftOut)
    {
        lock (_gate)
        {
            if (!_lines.TryTake(secondsEach, clock.GetElapsedTime(_startedAt)))
            {
                leftOut = ++_leftOut;
                return false;
            }

            (leftOut, _leftOut) = (_leftOut, 0);
            return true;
        }
    }
}
