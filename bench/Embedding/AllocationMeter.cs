using System.Diagnostics;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes that the whole process allocates per operation of a load.</summary>
internal static class AllocationMeter
{
    /// <summary>
    /// An operation counts as allocation-free below this average number of bytes. The smallest .NET object takes 24 bytes.
    /// </summary>
    public const int Amortized = 16;

    /// <summary>Rounds that fill pools and caches, and do not count.</summary>
    private const int WarmUpRounds = 2;

    private const int Rounds = 7;

    /// <summary>The rounds of a load that is divided into windows. Their median already ignores other work, so few rounds are enough.</summary>
    private const int WindowedRounds = 3;

    /// <summary>Runs some operations, and calls an action after each.</summary>
    public delegate Task CountedLoad(int count, Action done, CancellationToken stop);

    public static long Total => GC.GetTotalAllocatedBytes(precise: true);

    /// <summary>
    /// The number of windows into which a smoke run divides a round, to take their median. Each window is as long as the largest batch, so
    /// allocations per operation or batch appear in every one. Cache growth and periodic jobs appear in only a few, so the median ignores
    /// them; a full run counts them.
    /// </summary>
    public static int SmokeWindows(int count, int inFlight) => count / 2 / inFlight;

    /// <summary>
    /// Runs a fixed number of rounds. An operation that allocates does so in each round, and other work, such as a snapshot, only in a few.
    /// </summary>
    /// <returns>The bytes per operation of the median round.</returns>
    public static async Task<double> MedianAsync(Func<Task<double>> round, int count = Rounds)
    {
        var rounds = new List<double>(WarmUpRounds + count);
        while (rounds.Count < WarmUpRounds + count)
        {
            rounds.Add(await round());
        }

        return rounds.Skip(WarmUpRounds).Order().ElementAt(count / 2);
    }

    /// <summary>Measures a concurrent load in several rounds, and returns the bytes per operation of the median round.</summary>
    public static Task<double> MeasureRoundsAsync(int count, int windows, CountedLoad load, CancellationToken stop) =>
        MedianAsync(() => MeasureAsync(count, windows, load, stop), windows > 1 ? WindowedRounds : Rounds);

    /// <summary>Measures the middle half of a load, less what the process would have allocated in that time without the load.</summary>
    public static async Task<double> MeasureAboveAsync(double idleBytesPerSecond, int count, CountedLoad load, CancellationToken stop)
    {
        var length = count / 2;
        var (bytes, time) = await SampleAsync(count, skipped: count / 4, windows: 1, length, load, stop);
        return Math.Max(0, bytes[0] - (idleBytesPerSecond * time.TotalSeconds)) / length;
    }

    /// <summary>
    /// Measures each call of a sequential load by itself, and returns their <see cref="TypicalCost"/>. On a slow disk, nearly every longer
    /// window would contain one of the node's periodic jobs.
    /// </summary>
    public static async Task<double> MeasureEachAsync(int batches, int batch, CountedLoad load, CancellationToken stop)
    {
        var skipped = WarmUpRounds * batch;
        var windows = batches * batch;
        var (bytes, _) = await SampleAsync(skipped + windows, skipped, windows, length: 1, load, stop);
        return TypicalCost.Of(bytes, batch);
    }

    /// <summary>
    /// Divides the middle half of a load into windows, which leaves out the start and the end of its callers. Returns the bytes per
    /// operation of the median window.
    /// </summary>
    private static async Task<double> MeasureAsync(int count, int windows, CountedLoad load, CancellationToken stop)
    {
        var length = count / 2 / windows;
        var (bytes, _) = await SampleAsync(count, skipped: count / 4, windows, length, load, stop);
        return (double)bytes.Order().ElementAt(windows / 2) / length;
    }

    /// <summary>Measures consecutive windows of <c>length</c> operations, which follow the skipped operations.</summary>
    /// <returns>The bytes of each window, and the time of all together.</returns>
    private static async Task<(long[] Bytes, TimeSpan Time)> SampleAsync(
        int count,
        int skipped,
        int windows,
        int length,
        CountedLoad load,
        CancellationToken stop
    )
    {
        var totals = new long[windows + 1];
        var times = new long[windows + 1];
        var number = -skipped;
        await load(count, Note, stop);
        if (number < windows * length)
        {
            throw new InvalidDataException("the load has ended early");
        }

        Array.Sort(totals);
        return ([.. totals.Skip(1).Zip(totals, static (end, start) => end - start)], Stopwatch.GetElapsedTime(times[0], times[^1]));

        void Note()
        {
            var own = Interlocked.Increment(ref number);
            if (own >= 0 && own <= windows * length && own % length == 0)
            {
                totals[own / length] = Total;
                times[own / length] = Stopwatch.GetTimestamp();
            }
        }
    }
}
