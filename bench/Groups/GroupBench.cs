using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Groups;

/// <summary>What placement groups cost on three real nodes, and how they are placed on many simulated ones.</summary>
internal static class GroupBench
{
    public static Command Command() =>
        SmokeOption.Command(
            "groups",
            "Placement groups: publishing to 1, 4 and 16 of them; 1,000 idle ones; the placement of 100,000 on paper.",
            ("publish", isSmoke => PublishAsync(isSmoke).GetAwaiter().GetResult()),
            ("idle", isSmoke => IdleAsync(isSmoke).GetAwaiter().GetResult()),
            ("placement", PaperCluster.Run)
        );

    private static async Task<bool> PublishAsync(bool isSmoke)
    {
        (int Groups, bool IsKeyed)[] counts = [(1, false), (4, false), (16, false), (16, true)];
        var (load, time, rounds) = (new Load(8, 128, 256), TimeSpan.FromSeconds(isSmoke ? 0.2 : 1.8), isSmoke ? 1 : 5);
        using var folder = new TemporaryFolder();
        await using var broker = (WwBroker)await WwBroker.StartAsync(folder, default);
        var results = new List<(string Groups, Load.Measured Run)>();
        for (var round = 0; round <= rounds; round++)
        {
            foreach (var count in counts)
            {
                await broker.GrowAsync(counts[^1].Groups, default);
                (broker.Partitions, broker.IsKeyed) = count;
                results.Add(
                    (
                        $"{count.Groups}{(count.IsKeyed ? ", by key" : "")}",
                        await load.RunAsync(broker, round == 0 ? time : time / 3, time, default)
                    )
                );
            }
        }

        Console.WriteLine($"{load.Name}, to one partition in each group in turn; medians of {rounds} rounds");
        Console.WriteLine("| groups | messages/s | median | processor time of all nodes for a message |\n| --- | --- | --- | --- |");
        // In the first round, the processes compile their code.
        foreach (var runs in results.Skip(counts.Length).GroupBy(static result => result.Groups, static result => result.Run))
        {
            var median = runs.OrderBy(static run => run.PerSecond).ElementAt(rounds / 2);
            Console.WriteLine($"| {runs.Key} | {median.PerSecond:#,0} | {median.Median:0.0} ms | {median.Processor:0.000} ms |");
        }

        return true;
    }

    private static async Task<bool> IdleAsync(bool isSmoke)
    {
        using var folder = new TemporaryFolder();
        await using var broker = (WwBroker)await WwBroker.StartAsync(folder, default);
        Console.WriteLine("| groups on each of three nodes | ready after | of a core, each node | memory |\n| --- | --- | --- | --- |");
        foreach (var count in new[] { 1, isSmoke ? 10 : 1_000 })
        {
            var clock = Stopwatch.StartNew();
            await broker.GrowAsync(count, default);
            var ready = clock.Elapsed;
            await Task.Delay(
                TimeSpan.FromSeconds(
                    isSmoke ? 0
                    : count == 1 ? 10
                    : 30
                )
            );
            var (used, time) = (broker.Processor, TimeSpan.FromSeconds(isSmoke ? 0.2 : 10));
            await Task.Delay(time);
            var share = (broker.Processor - used) / time / 3;
            Console.WriteLine($"| {count} | {ready.TotalSeconds:0.0} s | {share * 100:0.0} % | {broker.ResidentBytes >> 20} MB |");
        }

        return true;
    }
}
