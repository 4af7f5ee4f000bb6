using System.CommandLine;
using System.Diagnostics;
using Wetware.Testing;
using Wetware.Tooling;

namespace Wetware.Bench.Checker;

/// <summary>What a virtual minute of three nodes with TLS costs, with ten puts a second.</summary>
internal static class SimulatorBench
{
    public static Command Command()
    {
        var runs = new CountOption("--runs", ClusterSimulatorOptions.Default.Runs, "The number of seeds.", min: 1);
        var command = new Command("simulator", "The real time of a virtual minute in the cluster simulator.") { runs };
        command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(runs), stop));
        return command;
    }

    private static async Task RunAsync(int runs, CancellationToken stop)
    {
        if (ClusterSimulator.UnsupportedReason is { } reason)
        {
            Console.WriteLine(reason);
            return;
        }

        // This untimed run builds the simulator's patched copy of the .NET runtime, unless that copy is cached.
        await ClusterSimulator.RunAsync(static _ => Task.CompletedTask, new() { Runs = 1 }, stop);
        var watch = Stopwatch.StartNew();
        var ends = new List<double>();
        await ClusterSimulator.RunAsync(
            PutAsync,
            new()
            {
                Seed = 1,
                Runs = runs,
                OnRun = _ => ends.Add(watch.Elapsed.TotalSeconds),
            },
            stop
        );
        Console.WriteLine("| a virtual minute of three nodes | real time |");
        Console.WriteLine("| --- | --- |");
        Console.WriteLine($"| the first seed, with the start of the process | {ends[0]:F1} s |");
        Console.WriteLine($"| the mean of {runs} seeds, with that start | {ends[^1] / runs:F1} s |");
    }

    private static async Task PutAsync(SimulatedCluster cluster)
    {
        await cluster.StartNodesAsync(3);
        await using var client = await cluster.ConnectAsync();
        while (cluster.Elapsed < TimeSpan.FromMinutes(1))
        {
            await client.Session.Keys.PutAsync("key", "value"u8);
            await Task.Delay(100);
        }
    }
}
