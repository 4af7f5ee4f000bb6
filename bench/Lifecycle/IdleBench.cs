using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;

namespace Wetware.Bench.Lifecycle;

/// <summary>What three servers cost without a client. All systems are watched at the same time.</summary>
internal static class IdleBench
{
    private const int Nodes = 3;

    public static Command Command()
    {
        var command = new Command("idle", "The processor time and memory of idle servers.");
        var systems = new SystemOptions(command, Features.None);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) => await RunAsync(await systems.ReadAsync(parsed, hasMetrics: false, stop), schedule.Read(parsed), stop)
        );
    }

    private static async Task RunAsync(BrokerKind[] kinds, Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var brokers = new List<IBroker>();
        foreach (var kind in kinds)
        {
            brokers.Add(owner.Add(await kind.StartAsync(folder, Load.Standard.Bytes, stop)));
        }

        await Task.Delay(schedule.WarmUp, stop);
        var processor = new Samples("share of a core", " %");
        var memory = new Samples("resident memory", " MB");
        for (var round = 0; round < schedule.Rounds; round++)
        {
            var shares = await Task.WhenAll(brokers.Select(broker => Task.WhenAll(broker.Servers.All.Select(PercentAsync))));
            foreach (var (broker, percents) in brokers.Zip(shares))
            {
                processor.Add("an idle server of three, mean", broker.Name, percents.Sum() / Nodes);
                processor.Add("the busiest", broker.Name, percents.Max());
                memory.Add("the largest", broker.Name, broker.Servers.All.Max(static server => server.Usage.ResidentBytes) / 1e6);
            }
        }

        schedule.Print();
        processor.PrintWithRatios(isMoreBetter: false);
        memory.Print();

        async Task<double> PercentAsync(Child server)
        {
            var before = server.Usage.Processor;
            var clock = Stopwatch.StartNew();
            await Task.Delay(schedule.Time, stop);
            return 100 * (server.Usage.Processor - before) / clock.Elapsed;
        }
    }
}
