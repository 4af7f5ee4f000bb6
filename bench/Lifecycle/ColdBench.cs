using System.CommandLine;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Lifecycle;

/// <summary>The rate of new servers in their first seconds, and after the warm-up. Each round starts new servers.</summary>
internal static class ColdBench
{
    private const int FirstSeconds = 10;

    public static Command Command()
    {
        var command = new Command("cold", "The first ten seconds of new servers, relative to their later rate.");
        var systems = new SystemOptions(command, Features.None);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) => await RunAsync(await systems.ReadAsync(parsed, hasMetrics: false, stop), schedule.Read(parsed), stop)
        );
    }

    private static async Task RunAsync(BrokerKind[] kinds, Schedule schedule, CancellationToken stop)
    {
        var first = TimeSpan.FromSeconds(Math.Min(FirstSeconds, schedule.Time.TotalSeconds));
        foreach (var kind in kinds)
        {
            // This unmeasured run warms up the client code, so that only the servers are cold in the measured rounds.
            await MeasureAsync(kind, [first], stop);
        }

        var rates = new Samples(Load.Standard.Name, "/s");
        foreach (var kind in Enumerable.Repeat(kinds, schedule.Rounds).SelectMany(static round => round))
        {
            var (name, measured) = await MeasureAsync(kind, [first, schedule.WarmUp - first, schedule.Time], stop);
            rates.Add("after the warm-up", name, measured[^1]);
            rates.Add($"the first {first.TotalSeconds} s", name, measured[0]);
            await Console.Error.WriteLineAsync($"{name}: {measured[0]:N0}/s, then {measured[^1]:N0}/s", CancellationToken.None);
        }

        schedule.Print();
        rates.PrintWithRatios(isMoreBetter: true);
        rates.PrintShares();
    }

    /// <summary>Starts servers, and returns their rates in consecutive stretches of one load.</summary>
    private static async Task<(string Name, List<double> Rates)> MeasureAsync(BrokerKind kind, TimeSpan[] times, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var broker = await kind.StartAsync(folder, Load.Standard.Bytes, stop);
        await using var client = await broker.ConnectAsync(0, stop);
        using var loop = new ClosedLoop(Load.Standard.Callers(client));
        var rates = new List<double>();
        foreach (var time in times)
        {
            await loop.WaitAsync(time, stop);
            rates.Add(loop.Take().Rate);
        }

        await loop.DrainAsync(stop);
        await Load.CheckAsync(broker, client, loop.Total, stop);
        return (broker.Name, rates);
    }
}
