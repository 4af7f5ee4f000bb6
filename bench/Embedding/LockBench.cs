using System.CommandLine;
using System.Diagnostics;
using Wetware.Client;
using Wetware.Tooling;
using static System.FormattableString;

namespace Wetware.Bench.Embedding;

/// <summary>
/// <c>bench locks</c>: the cost of an acquisition among few and many waiters, for the client and its embedded node together. It fails if an
/// acquisition among many waiters costs more than twice as much as among few.
/// </summary>
internal static class LockBench
{
    private const int Few = 20;
    private const int RatioMax = 2;

    public static Command Command()
    {
        var permits = new CountOption("--permits", 1, "How many can hold the lock.", min: 1);
        var smoke = new SmokeOption();
        var command = new Command("locks", "The cost of acquiring a lock among 20 and among 2,000 waiters.") { permits, smoke };
        command.SetAction((parsed, stop) => RunAsync(new() { Permits = parsed.GetValue(permits) }, parsed.GetValue(smoke), stop));
        return command;
    }

    private static async Task<int> RunAsync(LockOptions options, bool isSmoke, CancellationToken stop)
    {
        await using var host = await EmbeddedHost.StartAsync(stop);
        var (total, rounds) = isSmoke ? (300, 1) : (2_000, 3);
        var runs = new List<Cost>();

        // The first round is the warm-up.
        for (var run = 0; run < 2 * (rounds + 1); run++)
        {
            runs.Add(await MeasureAsync(host.Node.Session.Locks, options, run % 2 == 0 ? Few : total, total, stop));
        }

        Cost[] medians =
        [
            .. runs.Skip(2).GroupBy(static one => one.Waiters, (_, all) => all.OrderBy(static one => one.Processor).ElementAt(rounds / 2)),
        ];
        Console.WriteLine("| waiters | time for each acquisition | processor time | allocated |\n| --- | --- | --- | --- |");
        foreach (var cost in medians)
        {
            Console.WriteLine(
                Invariant(
                    $"| {cost.Waiters:N0} | {cost.Time.TotalMilliseconds:0.00} ms | {cost.Processor.TotalMilliseconds:0.00} ms | {cost.Bytes / 1000:N0} kB |"
                )
            );
        }

        var (few, many) = (medians[0], medians[1]);
        if (many.Bytes <= RatioMax * few.Bytes && (isSmoke || many.Processor <= RatioMax * few.Processor))
        {
            return 0;
        }

        await Console.Error.WriteLineAsync(
            $"bench: among many waiters, an acquisition costs more than {RatioMax} times as much",
            CancellationToken.None
        );
        return 1;
    }

    private static async Task<Cost> MeasureAsync(LockClient locks, LockOptions options, int waiters, int total, CancellationToken stop)
    {
        var (started, processor, bytes) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(true));
        var holders = 0;
        for (var done = 0; done < total; done += waiters)
        {
            await Task.WhenAll(Enumerable.Range(0, waiters).Select(_ => PassAsync()));
        }

        return new(
            waiters,
            Stopwatch.GetElapsedTime(started) / total,
            (Environment.CpuUsage.TotalTime - processor) / total,
            (GC.GetTotalAllocatedBytes(true) - bytes) / total
        );

        async Task PassAsync()
        {
            await using var held = await locks.AcquireAsync("hall", options, stop);
            if (Interlocked.Increment(ref holders) > options.Permits)
            {
                throw new InvalidOperationException("the lock has too many holders");
            }

            await Task.Yield();
            Interlocked.Decrement(ref holders);
        }
    }

    private sealed record Cost(int Waiters, TimeSpan Time, TimeSpan Processor, long Bytes);
}
