namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes of the whole process for each operation of a load.</summary>
internal static class AllocationMeter
{
    /// <summary>Bytes per operation below which it counts as free of allocations. The smallest object has 24.</summary>
    public const int Amortized = 16;

    /// <summary>
    /// Windows in a round of a smoke run, whose caches still grow and whose machine may be slow. What each operation or batch allocates is
    /// in all windows. Growth and periodic jobs are in few, and count only in a full run.
    /// </summary>
    public const int SmokeWindows = 15;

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
    public static Task<double> MeasureAsync(int count, CountedLoad load, CancellationToken stop) =>
        MeasureAsync(count, windows: 1, load, stop);

    /// <summary>Divides that half into windows, and returns the median one.</summary>
    public static async Task<double> MeasureAsync(int count, int windows, CountedLoad load, CancellationToken stop)
    {
        var length = count / 2 / windows;
        var totals = new long[windows + 1];
        var number = -(count / 4);
        await load(count, Note, stop);
        if (number < windows * length)
        {
            throw new InvalidDataException("the load has ended early");
        }

        Array.Sort(totals);
        return (double)totals.Skip(1).Zip(totals, static (end, start) => end - start).Order().ElementAt(windows / 2) / length;

        void Note()
        {
            var own = Interlocked.Increment(ref number);
            if (own >= 0 && own <= windows * length && own % length == 0)
            {
                totals[own / length] = Total;
            }
        }
    }
}
