using System.CommandLine;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Growth;

/// <summary>Puts of new random keys while the state grows. Each system runs alone and without a pause, which would hide deferred work.</summary>
internal static class KeysBench
{
    private const int InFlight = 256;
    private const int Steps = 10;

    public static Command Command()
    {
        var keys = new CountOption("--keys", 3_000_000, "The number of keys at the end.", min: 10_000);
        var bytes = new CountOption("--bytes", 256, "The size of a value.", min: sizeof(ulong));
        var command = new Command("keys", "Puts of random keys with 256 in flight, against the number of keys, beside etcd.")
        {
            keys,
            bytes,
        };
        var systems = new SystemOptions(command, Features.Keys);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var shares = new Samples("rate of the last tenth", " x");
                foreach (var kind in await systems.ReadAsync(parsed, hasMetrics: false, stop))
                {
                    using var folder = new TemporaryFolder();
                    await using var broker = await kind.StartAsync(folder, parsed.GetValue(bytes), stop);
                    var rates = await FillAsync(broker, parsed.GetValue(keys), parsed.GetValue(bytes), stop);
                    shares.Add("relative to the best tenth", broker.Name, rates[^1] / rates.Max());
                }

                shares.Print();
            }
        );
    }

    private static async Task<List<double>> FillAsync(IBroker broker, long keys, int bytes, CancellationToken stop)
    {
        await using var client = await broker.ConnectAsync(0, stop);
        RandomKeys[] callers = [.. Enumerable.Range(0, InFlight).Select(i => new RandomKeys((IKeyClient)client, i, bytes))];
        using var timeline = new Timeline($"{LineCharts.Keys}, {broker.Name}");
        var meter = new CostMeter(broker.Servers.All, []);
        using var loop = new ClosedLoop(callers.Select(static caller => new Func<ValueTask>(() => new(caller.PutAsync()))));
        var rates = new List<double>();
        while (rates.Count < Steps)
        {
            var round = meter.Charge(await StepAsync(), []);
            timeline.Add($"{keys * (rates.Count + 1) / Steps:N0}", round, ("peak memory", Spread.Format(round.PeakBytes / 1e6, " MB")));
            rates.Add(round.Rate);
        }

        await loop.DrainAsync(stop);
        await RandomKeys.CheckAsync((IKeyClient)client, callers, stop);
        return rates;

        async Task<Round> StepAsync()
        {
            do
            {
                await loop.WaitAsync(TimeSpan.FromMilliseconds(50), stop);
            } while (loop.Total < keys * (rates.Count + 1) / Steps);
            return loop.Take();
        }
    }
}
