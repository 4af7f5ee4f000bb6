using System.Diagnostics;
using System.Globalization;
using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Bench.Raft;

/// <summary>
/// Measures the consensus core from a proposal to its application on every member, on one thread and in memory. Fails if the steady state
/// allocates, or if the members do not agree in the end.
/// </summary>
internal static class CoreBench
{
    private const int PayloadBytes = 16;

    /// <summary>The number of runs. The best one counts, because other programs use the host too.</summary>
    private const int Runs = 5;

    public static bool Run(bool isSmoke)
    {
        var budget = TimeSpan.FromSeconds(isSmoke ? 0.1 : 0.5);
        Console.WriteLine($"raft core, one thread, {PayloadBytes}-byte commands, best of {Runs} runs of {budget.TotalSeconds} s");
        using var folder = new Start.TemporaryFolder();
        var rival = isSmoke ? null : EtcdRaft.Build(folder);
        Console.WriteLine(MachineSpeed.Legend);
        Console.WriteLine("| members | batch | ns/op | op/s | bytes/op | times as fast as etcd/raft 3.6.0 | units/op |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- |");
        var isClean = Measure(2, 1, budget, rival);
        isClean &= Measure(3, 1, budget, rival);
        isClean &= Measure(3, 64, budget, rival);
        return isClean & Measure(3, 1024, budget, rival);
    }

    private static bool Measure(int members, int batch, TimeSpan budget, EtcdRaft? rival)
    {
        var cluster = new LocalCluster(members);
        var entries = new Entry[batch];
        for (var i = 0; i < batch; i++)
        {
            var payload = new byte[PayloadBytes];
            payload[0] = (byte)(i + 1);
            entries[i] = new(payload);
        }

        // Runs until every buffer has its final size, however slow the host is.
        var proposed = 0L;
        while (proposed < LocalCluster.CommandsUntilSteady)
        {
            proposed += Drive(cluster, entries, budget / 2, out _, out _);
        }

        var (best, bytes) = (double.MaxValue, 0L);
        for (var run = 0; run < Runs; run++)
        {
            var count = Drive(cluster, entries, budget, out var elapsed, out var allocated);
            proposed += count;
            best = Math.Min(best, elapsed.TotalNanoseconds / count);
            bytes += allocated;
        }

        var perOperation = (double)bytes / proposed;
        var isRight = cluster.Applied == proposed && cluster.Agrees;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {members} | {batch} | {best:0.0} | {1e9 / best:#,0} | {perOperation:0.###}{(bytes == 0 ? "" : " FAIL")} | "
                    + $"{rival?.Measure(members, batch, budget, Runs) / best:0.0} | "
                    + $"{best / MachineSpeed.MeasureUnit():0.0} |{(isRight ? "" : " WRONG RESULT")}"
            )
        );
        return isRight && bytes == 0;
    }

    private static long Drive(LocalCluster cluster, Entry[] batch, TimeSpan budget, out TimeSpan elapsed, out long allocated)
    {
        var (count, before, clock) = (0L, GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
        do
        {
            for (var i = 0; i < 64; i++)
            {
                Invariant.Check(cluster.Leader.Propose(batch) == StepResult.Ok);
                cluster.Settle();
                count += batch.Length;
            }

            elapsed = Stopwatch.GetElapsedTime(clock);
        } while (elapsed < budget);

        allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return count;
    }
}
