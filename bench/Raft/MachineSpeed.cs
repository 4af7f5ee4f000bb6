using System.Diagnostics;

namespace Wetware.Bench.Raft;

/// <summary>
/// Times a fixed unit of work after each measurement. Figures from different hosts can then be compared as multiples of that unit.
/// </summary>
internal static class MachineSpeed
{
    public const string Legend = "A unit is one update of a dictionary with 4,096 keys, measured directly after each row.";

    private const int Steps = 200_000;

    /// <summary>The time of a unit in nanoseconds: the best of a few runs.</summary>
    public static double MeasureUnit()
    {
        var (table, best) = (new Dictionary<int, int>(), double.MaxValue);
        for (var run = 0; run < 10; run++)
        {
            var started = Stopwatch.GetTimestamp();
            for (var step = 0; step < Steps; step++)
            {
                table[(step * 1_237) & 4_095] = step;
            }

            best = Math.Min(best, Stopwatch.GetElapsedTime(started).TotalNanoseconds / Steps);
        }

        return best;
    }
}
