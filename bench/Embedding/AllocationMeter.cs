namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes of the whole process for each operation of a load.</summary>
internal static class AllocationMeter
{
    /// <summary>Bytes per operation below which it counts as free of allocations. The smallest object has 24.</summary>
    public const int Amortized = 16;

    /// <summary>Rounds that fill pools and caches, and do not count.</summary>
    private const int WarmUpRounds = 2;

    private const int Rounds = 7;

    /// <summary>Runs some operations, and calls an action after each.</summary>
    public delegate Task CountedLoad(int count, Action done, CancellationToken stop);

    public static long Total => GC.GetTotalAllocatedBytes(precise: true);

    /// <summary>
    /// Runs a fixed number of rounds. An operation that allocates does so in each round, and other work, such as a snapshot, only in a few.
    /// </summary>
    /// <returns>The bytes per operation of the median round.</returns>
    public static async Task<double> MedianAsync(Func<Task<double>> round)
    {
        var rounds = new List<double>(WarmUpRounds + Rounds);
        while (rounds.Count < WarmUpRounds + Rounds)
        {
            rounds.Add(await round());
        }

        return rounds.Skip(WarmUpRounds).Order().ElementAt(Rounds / 2);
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
