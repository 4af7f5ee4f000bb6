using System.CommandLine;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Service;

/// <summary>
/// The README's service in three copies, from the HTTP request to the end of its handler, beside the same service on rivals.
/// </summary>
internal static class ServiceBench
{
    /// <summary>Three hosts with the default settings of .NET compile for this long on two cores.</summary>
    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(80);

    public static Command Command()
    {
        var systems = new Argument<string[]>("system") { Description = "The systems. [default: all that are installed]" };
        var connections = new CountOption("--connections", 192, "The HTTP connections to all copies together.", min: 1);
        var rates = new RatesOption("Orders a second of an ordinary load, which follows the peak.", [200, 2_000]);
        var minutes = new CountOption("--long-minutes", 0, "At last, Wetware runs this long at half of its peak.");
        var command = new Command("service", "The README's service from request to handler, beside RabbitMQ, Valkey and a Channel.")
        {
            systems.AcceptOnlyFromAmong(Deployment.Systems),
            connections,
            rates,
            minutes,
        };
        var schedule = new ScheduleOptions(command, s_warmUp);
        return command.WithReport(
            (parsed, stop) =>
            {
                var offered = new OfferedLoads(
                    parsed.GetValue(connections),
                    parsed.GetValue(rates)!,
                    TimeSpan.FromMinutes(parsed.GetValue(minutes))
                );
                return RunAsync(Choose(parsed.GetValue(systems)!), parsed.GetValue(connections), offered, schedule.Read(parsed), stop);
            }
        );
    }

    private static string[] Choose(string[] named)
    {
        if (Array.Find(named, static system => !Deployment.IsInstalled(system)) is { } missing)
        {
            throw new FileNotFoundException($"{missing}-server is not on the PATH");
        }

        return Array.FindAll(Deployment.Systems, system => named.Length == 0 ? Deployment.IsInstalled(system) : named.Contains(system));
    }

    private static async Task RunAsync(string[] systems, int connections, OfferedLoads offered, Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        var disks = CSource.CanCompile ? new SlowDisks(folder.Take()) : null;
        using var cloud = Cloud.IsAvailable ? await Cloud.StartAsync(folder.Take(), disks!, stop) : null;
        var network = cloud is null
            ? "The cloud setting was not measured: it needs root on Linux, a C compiler, IPv6 and /dev/net/tun."
            : "The second row adds a network delay, with which a round trip took "
                + $"{Spread.Format((await cloud.MeasureRoundTripAsync(stop)).TotalMilliseconds, " ms")} without a load.";
        var deployments = Array.ConvertAll(systems, static system => new Deployment(system));
        try
        {
            List<ServiceCell> cells = [];
            foreach (var deployment in deployments)
            {
                await deployment.StartAsync(folder, disks, stop);
                cells.AddRange(await WarmUpAsync(deployment, cloud, connections, schedule.WarmUp, stop));
                await (disks is null ? Task.CompletedTask : deployment.ProbeSyncsAsync(disks, stop));
                if (!deployment.IsDurable && deployment.Durability == Brokers.Durability.Majority)
                {
                    throw new InvalidDataException("the probe of syncs has passed a queue in memory");
                }
            }

            for (var round = 0; round < schedule.Rounds; round++)
            {
                foreach (var cell in cells)
                {
                    await cell.MeasureAsync(schedule.Time, stop);
                }
            }

            await offered.MeasureAsync(cells.FindAll(static cell => cell.IsLocal), disks, schedule, stop);
            Console.WriteLine(
                $"Three copies, {connections} connections. Each system has a warm-up of {schedule.WarmUp.TotalSeconds} s (the `Channel` a quarter of that), "
                    + $"and then the systems take turns for {schedule.Rounds} rounds of {schedule.Time.TotalSeconds} s. "
                    + $"Cells have the median of the rounds and their range. {network}"
                    + (schedule.Time < Schedule.Default.Time ? " Rounds this short can miss snapshots and other periodic work.\n" : "\n")
            );
            Print(deployments, cells);
            offered.Print();
        }
        finally
        {
            foreach (var deployment in deployments)
            {
                await deployment.DisposeAsync();
            }
        }
    }

    /// <summary>Warms a system up, and returns its cells. They share the second half of the time.</summary>
    private static async Task<ServiceCell[]> WarmUpAsync(
        Deployment deployment,
        Cloud? cloud,
        int connections,
        TimeSpan time,
        CancellationToken stop
    )
    {
        await Console.Error.WriteLineAsync($"warming up {deployment.Name}", CancellationToken.None);

        // A Channel has little code to compile, and neither a disk nor a network.
        var half = (deployment.IsDurable ? time : time / 4) / 2;
        Cloud?[] settings = cloud is not null && deployment.IsDurable ? [null, cloud] : [null];
        var cells = Array.ConvertAll(settings, setting => new ServiceCell(deployment, setting, connections));
        await deployment.RunAsync(connections, half, stop);
        foreach (var cell in cells)
        {
            await cell.WarmUpAsync(half / cells.Length, stop);
        }

        return cells;
    }

    private static void Print(Deployment[] deployments, List<ServiceCell> cells)
    {
        PrintFigure("orders handled", "/s", static round => round.Rate);
        var peaks = new Samples("peak rate", "/s");
        cells.ForEach(cell => cell.Rounds.ForEach(round => peaks.Add(cell.Setting, cell.Deployment.Name, round.Rate)));
        peaks.PrintVerdict(isMoreBetter: true);
        PrintFigure("handled of those accepted", " %", static round => 100.0 * round.Handled / round.Accepted);
        PrintFigure("request to handler, p50", " ms", static round => round.Latency.P50);
        PrintFigure("request to handler, p99", " ms", static round => round.Latency.P99);
        PrintFigure("CPU of copies and brokers, for each order", " us", static round => round.Processor.TotalMicroseconds / round.Handled);
        PrintFigure("CPU of the load, for each request", " us", static round => round.LoadProcessor.TotalMicroseconds / round.Accepted);
        PrintTable("prefetch, tuned", static cell => cell.Prefetch is { } count ? Spread.Format(count) : "-");
        Table.Print(
            ["system", "client, and options that are not defaults"],
            deployments.Select(static one => new[] { one.Name, one.Options })
        );

        void PrintFigure(string title, string unit, Func<ServiceRound, double?> figure) =>
            PrintTable(title, cell => Spread.Of(cell.Rounds.Select(figure))!.Value.Describe(unit));

        void PrintTable(string title, Func<ServiceCell, string> text) =>
            Table.Print(
                [title, .. deployments.Select(static one => one.Name)],
                from row in cells.GroupBy(static cell => cell.Setting)
                let texts = deployments.Select(one => row.Where(cell => cell.Deployment == one).Select(text).FirstOrDefault("-"))
                select texts.Prepend(row.Key).ToArray()
            );
    }
}
