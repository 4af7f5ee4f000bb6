using System.CommandLine;
using System.Text.Json;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Fuzz.Processes;
using Wetware.Measuring.Loops;
using static System.FormattableString;

namespace Wetware.Bench.Grains;

/// <summary>Writes of Orleans grains in one silo: to an embedded node, and to one Redis. Both sync each write before they answer.</summary>
internal static class GrainBench
{
    private static readonly int[] s_inFlight = [1, 64, 1_024];

    public static Command Command()
    {
        var command = new Command("grains", "Writes of Orleans grains, beside Microsoft's provider for Redis. Needs redis-server.");
        var schedule = new ScheduleOptions(command);
        return command.WithReport((parsed, stop) => RunAsync(schedule.Read(parsed), stop));
    }

    private static async Task RunAsync(Schedule schedule, CancellationToken stop)
    {
        if (!Servers.IsInstalled("redis-server"))
        {
            throw new FileNotFoundException("redis-server is not on the PATH");
        }

        using var folder = new TemporaryFolder();
        using var ours = new Servers();
        using var theirs = new Servers();
        var port = Ports.Take();
        var options = $"--bind 127.0.0.1 --port {port} --logfile log --appendonly yes --appendfsync always";
        theirs.Start("redis-server", ["--dir", Directory.CreateDirectory(folder.Take()).FullName, "--save", "", .. options.Split(' ')]);
        ours.Add(Silo($"--Wetware:DataFolder={folder.Take()}"));
        theirs.Add(Silo($"--Redis=127.0.0.1:{port}"));
        var comparison = new Comparison(schedule);
        foreach (var callers in s_inFlight)
        {
            await comparison.MeasureAsync(Cell("Wetware", ours, callers), Cell("Redis, synced", theirs, callers));
        }

        comparison.Print();

        Comparison.Cell Cell(string name, Servers servers, int callers) => new($"{callers:N0} in flight", name, async time =>
            {
                var round = await servers.MeasureAsync(() => AskAsync(servers.All[^1], callers, time, stop));
                return round with { ClientTime = null };
            });
    }

    private static Child Silo(string storage) =>
        new(
            "dotnet",
            [
                Path.Combine(AppContext.BaseDirectory, "../../../Grains/Silo/bin/Release/net11.0/grains-silo.dll"),
                $"--SiloPort={Ports.Take()}",
                storage,
            ]
        );

    private static async Task<Round> AskAsync(Child silo, int callers, TimeSpan time, CancellationToken stop)
    {
        await silo.Input.WriteLineAsync(Invariant($"{callers} {time.TotalMilliseconds:0}"));
        return JsonSerializer.Deserialize<Round>(await silo.LineAsync(stop).WaitAsync(TimeSpan.FromMinutes(2) + time, stop))!;
    }
}
