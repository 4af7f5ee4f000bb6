using Microsoft.Extensions.Logging;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Detects when the system's clock is set while the node runs, or differs from the time of the cluster. This has no effect on the node, but
/// its operator should know.
/// </summary>
/// <param name="system">The system's clock.</param>
/// <param name="logger">Receives one line for each jump, and for each new difference.</param>
internal sealed class ClockMonitor(TimeProvider system, ILogger logger)
{
    /// <summary>The smallest jump that is reported. Time services correct smaller ones regularly.</summary>
    private const long JumpMillisecondsMin = 5_000;

    /// <summary>The smallest difference to the time of the cluster that is reported.</summary>
    private const long DifferenceMillisecondsMin = 60_000;

    private long _zero = system.GetUtcNow().ToUnixTimeMilliseconds();
    private long _told;

    /// <summary>The system time, in Unix milliseconds, at the moment when the Raft loop's clock was zero.</summary>
    public ulong Zero => (ulong)Math.Max(0, _zero);

    /// <summary>Compares the system clock with the Raft loop's monotonic clock, and logs a jump.</summary>
    /// <param name="now">The milliseconds since this object was created, on a clock that cannot be set.</param>
    public void Look(long now)
    {
        var zero = system.GetUtcNow().ToUnixTimeMilliseconds() - now;
        var jump = zero - _zero;
        // The reference is renewed at each call, so that months of slow drift do not add up to a jump.
        _zero = zero;
        if (Math.Abs(jump) >= JumpMillisecondsMin)
        {
            Log.ClockJumped(logger, Rounded(jump), jump > 0 ? "ahead" : "back");
        }
    }

    /// <summary>Compares the system's clock with the time of the cluster.</summary>
    /// <param name="zero">The time of the cluster, in Unix milliseconds, at the moment when the Raft loop's clock was zero.</param>
    public void Compare(ulong zero)
    {
        var difference = _zero - (long)zero;
        if (Math.Abs(difference - _told) < DifferenceMillisecondsMin)
        {
            return;
        }

        _told = difference;
        if (Math.Abs(difference) >= DifferenceMillisecondsMin)
        {
            Log.ClockDiffers(logger, Rounded(difference), difference > 0 ? "ahead of" : "behind");
        }
    }

    private static TimeSpan Rounded(long milliseconds) => TimeSpan.FromSeconds(Math.Round(Math.Abs(milliseconds) / 1000.0));
}
