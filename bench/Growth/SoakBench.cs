using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Growth;

/// <summary>A mixed load on a growing state. It fails if data is missing, or if a node of this build exceeds its memory budget.</summary>
internal static class SoakBench
{
    private const int SamplesMax = 60;

    /// <summary>
    /// A run of at least this length fails unless it includes both a snapshot and scrubbing (the background verification of stored data),
    /// because it must show their cost.
    /// </summary>
    private static readonly TimeSpan s_fullTime = TimeSpan.FromMinutes(5);

    public static Command Command()
    {
        var minutes = new MinutesOption(10);
        var budget = new CountOption("--budget", 1024, "The memory budget of each node, in MiB.", min: 128);
        var builds = new BuildsOption();
        var command = new Command("soak", "A mixed load on a growing state, with plots of rate, latency, memory and disk.")
        {
            minutes,
            budget,
            builds,
        };
        return command.WithReport(
            async (parsed, stop) =>
            {
                var faults = new Dictionary<WwBuild, string?>();
                foreach (var build in builds.Read(parsed))
                {
                    faults[build] = await RunAsync(build, TimeSpan.FromMinutes(parsed.GetValue(minutes)), parsed.GetValue(budget), stop);
                }

                if (faults[WwBuild.Own] is { } fault)
                {
                    throw new InvalidDataException(fault);
                }
            },
            "artifacts/soak.html"
        );
    }

    /// <returns>Why the run fails, or null.</returns>
    private static async Task<string?> RunAsync(WwBuild build, TimeSpan time, int budgetMiB, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        var scrubSeconds = Math.Ceiling(Math.Max(1, time.TotalSeconds / 10));
        string[] options = ["--memory-budget-bytes", $"{budgetMiB}MiB", "--scrub-interval", $"{scrubSeconds}s"];
        await using var broker = await new WwBroker(folder, build) { HasHttp = true, Options = options }.StartAsync(stop);
        await using var work = await broker.ConnectAsync(0, WwBroker.Queue, stop);
        await using var backlog = await broker.ConnectAsync(1, "backlog", stop);
        await using var consumers = new Consumers();
        await consumers.StartAsync(broker, 1, stop);
        var load = new MixedLoad(work, backlog);
        var meter = new CostMeter(broker.Servers.All, await broker.ReadLoopTimesAsync(stop));
        using var loop = new ClosedLoop(load.Callers());
        var (peakMiB, snapshots, scrubbedMiB) = await WatchAsync(broker, meter, loop, time, budgetMiB, stop);
        await loop.DrainAsync(stop);
        await load.CheckAsync(broker, consumers, stop);
        Console.WriteLine(
            $"{broker.Name}: {loop.Total:N0} operations, and all counts are right. The first node has stored at least {snapshots} snapshots, "
                + $"and scrubbed {scrubbedMiB:N0} MiB. The largest had {peakMiB:N0} MiB resident, with a budget of {budgetMiB:N0} MiB.\n"
        );
        return peakMiB > budgetMiB ? "a node has exceeded its memory budget"
            : time >= s_fullTime && (snapshots == 0 || scrubbedMiB == 0) ? "the run has met no snapshot, or no scrubbing"
            : null;
    }

    private static async Task<(double PeakMiB, int Snapshots, double ScrubbedMiB)> WatchAsync(
        WwBroker broker,
        CostMeter meter,
        ClosedLoop loop,
        TimeSpan time,
        int budgetMiB,
        CancellationToken stop
    )
    {
        const double MiB = 1 << 20;
        using var timeline = new Timeline($"{LineCharts.Time}, {broker.Name}");
        var samples = Math.Clamp((int)time.TotalSeconds, 1, SamplesMax);
        var clock = Stopwatch.StartNew();
        var founding = ListFiles(broker.Folders[0]).Select(static file => file.Name).ToArray();
        var snapshots = new HashSet<string>();
        var peak = 0.0;
        var scrubbed = 0.0;
        for (var sample = 1; sample <= samples; sample++)
        {
            await loop.WaitAsync((time * sample / samples) - clock.Elapsed, stop);
            var loopTimes = await broker.ReadLoopTimesAsync(stop);
            var round = meter.Charge(loop.Take(), loopTimes);
            var resident = broker.Servers.All.Max(static node => node.Usage.ResidentBytes) / MiB;
            var files = ListFiles(broker.Folders[0]);
            snapshots.UnionWith(
                files.Where(static file => file.Extension == ".snapshot").Select(static file => file.Name).Except(founding)
            );
            peak = Math.Max(peak, Math.Max(resident, round.PeakBytes!.Value / MiB));
            scrubbed = (await broker.ReadMetricAsync("wetware_scrub_read_bytes_total", stop)).FirstOrDefault() / MiB;
            timeline.Add(
                Spread.Format(clock.Elapsed.TotalSeconds, " s"),
                round,
                ("memory: largest node", $"{resident:N0} MiB"),
                ("memory: peak", $"{peak:N0} MiB"),
                ("memory: budget", $"{budgetMiB:N0} MiB"),
                ("disk of a node", $"{files.Sum(static file => file.Length) / MiB:N0} MiB"),
                ("scrubbed", $"{scrubbed:N0} MiB"),
                ("snapshots seen", $"{snapshots.Count}")
            );
        }

        return (peak, snapshots.Count, scrubbed);
    }

    /// <summary>The node deletes files meanwhile. <see cref="FileInfo.Exists"/> caches the length of those that are still there.</summary>
    private static FileInfo[] ListFiles(string folder) =>
        [.. new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Where(static file => file.Exists)];
}
