using System.Diagnostics;

namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes of the whole process for each operation of a load.</summary>
internal static class AllocationMeter
{
    /// <summary>Bytes per operation below which it counts as free of allocations. The smallest object has 24.</summary>
    public const int Amortized = 16;

    /// <summary>The time in which a gate must find a round with optimized code, and without a snapshot or a growing cache.</summary>
    private static readonly TimeSpan s_gateTimeMax = TimeSpan.FromSeconds(45);

    /// <summary>Runs some operations, and calls an action after each.</summary>
    public delegate Task CountedLoad(int count, Action done, CancellationToken stop);

    public static long Total => GC.GetTotalAllocatedBytes(precise: true);

    /// <summary>
    /// Repeats a short round until one stays below a limit. An operation that allocates does so in each round, and other work only in some,
    /// so a slow machine only needs more rounds.
    /// </summary>
    /// <returns>The bytes per operation of the best round.</returns>
    public static async Task<double> GateAsync(Func<Task<double>> round, int bytesMax)
    {
        var least = double.MaxValue;
        for (var clock = Stopwatch.StartNew(); least >= bytesMax && clock.Elapsed < s_gateTimeMax; )
        {
            least = Math.Min(least, await round());
        }

        return least;
    }

    /// <summary>Measures the middle half of a load, without the start and the end of its callers.</summary>
    public static async Task<double> MeasureAsync(int count, CountedLoad load, CancellationToken stop)
    {
        var (first, last, number, start, end) = (count / 4, count - (count / 4), 0, 0L, 0L);
        await load(count, Note, stop);
        return number >= last ? (double)Math.Abs(end - start) / (last - first) : throw new InvalidDataException("the load has ended early");

        void Note()
        {
            var own = Interlocked.Increment(ref number);
            if (own == first)
            {
                start = Total;
            }
            else if (own == last)
            {
                end = Total;
            }
        }
    }
}
