using System.Diagnostics;
using HdrHistogram;

namespace Wetware.Measuring.Loops;

/// <summary>Latencies in milliseconds.</summary>
internal readonly record struct Percentiles(double P50, double P99, double P999, double Max)
{
    /// <summary>A histogram for ticks of the <see cref="Stopwatch"/>, with an error below 1 %.</summary>
    public static LongHistogram NewHistogram() => new(TimeStamp.Hours(1), numberOfSignificantValueDigits: 2);

    public static Percentiles Of(LongHistogram ticks)
    {
        return ticks.TotalCount == 0 ? default : new(At(50), At(99), At(99.9), At(100));

        double At(double percent) => 1000.0 * ticks.GetValueAtPercentile(percent) / Stopwatch.Frequency;
    }
}
