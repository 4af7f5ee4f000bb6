using System.CommandLine;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using static System.FormattableString;

namespace Wetware.Bench.Brokers;

/// <summary><c>bench latency</c>: the latency of publishes against an offered rate, with one connection to each system.</summary>
internal sealed class LatencyBench(Schedule schedule, int bytes, int[] offered)
{
    private static readonly int[] s_rates = [500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000];
    private static readonly int[] s_smokeRates = [100, 1_000];

    private readonly byte[] _payload = RandomNumberGenerator.GetBytes(bytes);
    private readonly List<(int Rate, string System, OpenLoop.Result Result)> _rounds = [];

    public static Command Command()
    {
        var rates = new RatesOption("Offered publishes per second.", s_rates);
        var size = new BytesOption();
        var command = new Command("latency", "p99 against an offered rate (open loop): three nodes, beside the rivals of 'broker'.")
        {
            rates,
            size,
        };
        var systems = new SystemOptions(command, Features.None).WithRunningServers(command);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var chosen =
                    schedule.IsSmoke(parsed) && parsed.GetResult(rates) is { Implicit: true } ? s_smokeRates : parsed.GetValue(rates)!;
                var bench = new LatencyBench(schedule.Read(parsed), parsed.GetValue(size), chosen);
                await bench.RunAsync(await systems.ReadAsync(parsed, hasMetrics: false, stop), stop);
            }
        );
    }

    /// <summary>Offers each rate to systems that are warm.</summary>
    public async Task MeasureAsync(List<IBroker> brokers, Resources owner, CancellationToken stop)
    {
        var systems = new List<(IBroker Broker, IPublisher Client)>();
        foreach (var broker in brokers)
        {
            systems.Add((broker, owner.Add(await broker.ConnectAsync(0, stop))));
        }

        foreach (var rate in offered.Distinct().Order())
        {
            for (var number = 1; number <= schedule.Rounds; number++)
            {
                foreach (var (broker, client) in systems)
                {
                    await Console.Error.WriteLineAsync(
                        $"{rate:N0}/s: {broker.Name}: round {number} of {schedule.Rounds}",
                        CancellationToken.None
                    );
                    var result = await OpenLoop.RunAsync(() => new(client.PublishAsync(_payload)), rate, schedule.Time, stop);
                    await Load.EmptyAsync(broker, client, result.Round.Operations, schedule.Time, stop);
                    _rounds.Add((rate, broker.Name, result));

                    // A server deletes its files seconds after a purge. That stalls the disk, and must not fall into the next round.
                    await Task.Delay(schedule.Time / 4, stop);
                }
            }

            systems.RemoveAll(system => Results(rate, system.Broker.Name).All(static result => result.IsSaturated));
        }
    }

    private async Task RunAsync(BrokerKind[] kinds, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var brokers = new List<IBroker>();
        foreach (var kind in kinds)
        {
            var broker = owner.Add(await kind.StartAsync(folder, bytes, stop));
            await using var client = await broker.ConnectAsync(0, stop);
            await Console.Error.WriteLineAsync($"{broker.Name}: warm-up", CancellationToken.None);
            var warmUp = await ClosedLoop.RunAsync((Load.Standard with { Bytes = bytes }).Callers(client), schedule.WarmUp, stop);
            await Load.EmptyAsync(broker, client, warmUp.Operations, schedule.WarmUp, stop);
            brokers.Add(broker);
        }

        try
        {
            await MeasureAsync(brokers, owner, stop);
        }
        finally
        {
            // The finished rounds are printed even if a later round fails.
            Print();
        }
    }

    private OpenLoop.Result[] Results(int rate, string system) =>
        [.. _rounds.Where(one => one.Rate == rate && one.System == system).Select(static one => one.Result)];

    public void Print()
    {
        Console.WriteLine(
            $"One client publishes {_payload.Length} B at a fixed rate. A latency counts from the time at which the message was due. "
                + $"A round is saturated if answers are missing {OpenLoop.Grace(schedule.Time).TotalSeconds} s after its end. "
                + "A system that is saturated in all rounds gets no higher rate. Wetware uses TLS, and the rivals that the benchmark starts do not."
        );
        schedule.Print();
        Print("p99", results => Latency(results, static latency => latency.P99));
        Print("p50", results => Latency(results, static latency => latency.P50));
        Print("acknowledged", static results => Describe(results, static round => round.Rate, "/s"));
        foreach (var system in _rounds.Select(static one => one.System).Distinct())
        {
            Console.WriteLine(Verdict.Line(Judge(system)));
        }
    }

    /// <summary>Says up to which rate a system has kept up, and its p99 at the lowest and at that rate.</summary>
    private string Judge(string system)
    {
        var tried = _rounds.Where(one => one.System == system).Select(static one => one.Rate).Distinct().ToArray();
        var kept = tried.TakeWhile(rate => !Array.Exists(Results(rate, system), static result => result.IsSaturated)).ToArray();
        var limit = kept.Length < tried.Length ? Invariant($"was saturated at {tried[kept.Length]:N0}/s") : null;
        if (kept.Length == 0)
        {
            return $"{Verdict.Name(system)} {limit}.";
        }

        var latencies = new[] { kept[0], kept[^1] }
            .Distinct()
            .Select(rate =>
            {
                var p99 = Spread.Of(Results(rate, system).Select(static result => (double?)result.Round.Latency.P99));
                return Invariant($"{Spread.Format(p99?.Median, " ms")} at {rate:N0}/s");
            });
        return $"{Verdict.Name(system)} had a p99 of {string.Join(" and ", latencies)}{(limit is null ? "" : $", and {limit}")}.";
    }

    private void Print(string figure, Func<OpenLoop.Result[], string> cell)
    {
        var systems = _rounds.Select(static one => one.System).Distinct().ToArray();
        Table.Print(
            [LineCharts.Offered, .. systems.Select(system => $"{figure}: {system}")],
            from rate in _rounds.Select(static one => one.Rate).Distinct()
            select systems.Select(system => cell(Results(rate, system))).Prepend(Invariant($"{rate:N0}/s")).ToArray()
        );
    }

    /// <summary>
    /// A round is saturated if the system could not keep up with the offered rate. Its latency then grows with the length of the round, so
    /// it is not reported.
    /// </summary>
    private static string Latency(OpenLoop.Result[] results, Func<Percentiles, double> figure) =>
        results.Count(static result => result.IsSaturated) switch
        {
            0 => Describe(results, round => figure(round.Latency), " ms"),
            var count when count == results.Length => "saturated",
            var count => $"saturated ({count} of {results.Length} rounds)",
        };

    private static string Describe(OpenLoop.Result[] results, Func<Round, double?> figure, string unit) =>
        Spread.Of(results.Select(result => figure(result.Round)))?.Describe(unit) ?? "-";
}
