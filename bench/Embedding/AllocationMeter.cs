namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes that the whole process allocates per operation of a load.</summary>
internal static class AllocationMeter
{
    /// <summary>
    /// An operation counts as allocation-free below this average number of bytes. The smallest .NET object takes 24 bytes.
    /// </summary>
    public const int Amortized = 16;

    /// <summary>
    /// The number of windows into which a smoke run divides a round, to take their median. Allocations per operation or batch appear in
    /// every window. Cache growth and periodic jobs appear in only a few, so the median ignores them; a full run counts them.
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

    /// <summary>Divides the middle half of a load into windows, and returns the bytes per operation of the median window.</summary>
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
