using System.CommandLine;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Growth;

/// <summary>
/// Puts of new random keys while the state grows. Each system runs alone and never pauses, because a pause would let it catch up on
/// deferred work unmeasured.
/// </summary>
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
                var totals = new Samples("rate", "/s");
                foreach (var kind in await systems.ReadAsync(parsed, hasMetrics: false, stop))
                {
                    using var folder = new TemporaryFolder();
                    await using var broker = await kind.StartAsync(folder, parsed.GetValue(bytes), stop);
                    var steps = await FillAsync(broker, parsed.GetValue(keys), parsed.GetValue(bytes), stop);
                    shares.Add("relative to the best tenth", broker.Name, steps[^1].Rate / steps.Max(static step => step.Rate));
                    var seconds = steps.Sum(static step => step.Time.TotalSeconds);
                    totals.Add("over the whole run", broker.Name, steps.Sum(static step => step.Operations) / seconds);
                }

                shares.Print();
                totals.PrintWithRatios(isMoreBetter: true);
            }
        );
    }

    public static RandomKeys[] Callers(IKeyClient client, int bytes) =>
        [.. Enumerable.Range(0, InFlight).Select(i => new RandomKeys(client, i, bytes))];

    public static ClosedLoop Start(RandomKeys[] callers) =>
        new(callers.Select(static caller => new Func<ValueTask>(() => new(caller.PutAsync()))));

    private static async Task<List<Round>> FillAsync(IBroker broker, long keys, int bytes, CancellationToken stop)
    {
        await using var client = await broker.ConnectAsync(0, stop);
        var callers = Callers((IKeyClient)client, bytes);
        using var timeline = new Timeline($"{LineCharts.Keys}, {broker.Name}");
        var meter = new CostMeter(broker.Servers.All, []);
        using var loop = Start(callers);
        var steps = new List<Round>();
        while (steps.Count < Steps)
        {
            var total = keys * (steps.Count + 1) / Steps;
            await loop.WaitForTotalAsync(total, stop);
            var round = meter.Charge(loop.Take(), []);
            timeline.Add($"{total:N0}", round, ("peak memory", Spread.Format(round.PeakBytes / 1e6, " MB")));
            steps.Add(round);
        }

        await loop.DrainAsync(stop);
        await RandomKeys.CheckAsync((IKeyClient)client, callers, stop);
        return steps;
    }
}
