using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Groups;

/// <summary>What placement groups cost on three real nodes, and how they are placed on many simulated ones.</summary>
internal static class GroupBench
{
    public static Command Command() =>
        SmokeOption.Command(
            "groups",
            "Placement groups: publishing to 1, 4 and 16 of them; backups of 16; 1,000 idle ones; the placement of 100,000 on paper.",
            ("publish", isSmoke => PublishAsync(isSmoke).GetAwaiter().GetResult()),
            ("backup", isSmoke => BackupPause.RunAsync(isSmoke).GetAwaiter().GetResult()),
            ("idle", isSmoke => IdleAsync(isSmoke).GetAwaiter().GetResult()),
            ("placement", PaperCluster.Run)
        );

    private static async Task<bool> PublishAsync(bool isSmoke)
    {
        (int Groups, bool IsKeyed)[] counts = [(1, false), (4, false), (16, false), (16, true)];
        using var folder = new TemporaryFolder();
        await using var broker = await new WwBroker(folder, WwBuild.Own).StartAsync(default);
        await broker.GrowAsync(counts[^1].Groups, default);
        await using var clients = new Resources();
        var cells = new List<Comparison.Cell>();
        foreach (var count in counts)
        {
            (broker.Partitions, broker.IsKeyed) = count;
            var cell = await new Load(8, 128, 256).ConnectAsync(broker, clients, default);
            cells.Add(cell with { Load = $"{cell.Load}, groups: {count.Groups}{(count.IsKeyed ? ", by key" : "")}" });
        }

        var comparison = new Comparison(isSmoke ? Schedule.Smoke : Schedule.Default) { HasVariants = true };
        await comparison.MeasureAsync(cells);
        comparison.Print();
        return true;
    }

    private static async Task<bool> IdleAsync(bool isSmoke)
    {
        using var folder = new TemporaryFolder();
        await using var broker = await new WwBroker(folder, WwBuild.Own).StartAsync(default);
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
            var (used, time) = (broker.Servers.Processor, TimeSpan.FromSeconds(isSmoke ? 0.2 : 10));
            await Task.Delay(time);
            var share = (broker.Servers.Processor - used) / time / 3;
            Console.WriteLine($"| {count} | {ready.TotalSeconds:0.0} s | {share * 100:0.0} % | {broker.ResidentBytes >> 20} MB |");
        }

        return true;
    }
}
