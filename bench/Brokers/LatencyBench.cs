using System.CommandLine;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using static System.FormattableString;

namespace Wetware.Bench.Brokers;

/// <summary><c>bench latency</c>: the latency of publishes against an offered rate, with one connection to each system.</summary>
internal sealed class LatencyBench(Schedule schedule)
{
    private static readonly int[] s_rates = [500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000];
    private static readonly int[] s_smokeRates = [100, 1_000];

    private readonly byte[] _payload = RandomNumberGenerator.GetBytes(Load.Standard.Bytes);
    private readonly List<(int Rate, string System, OpenLoop.Result Result)> _rounds = [];

    public static Command Command()
    {
        var rates = new Option<int[]>("--rate")
        {
            Description = $"Offered publishes per second. Can be repeated. [default: {string.Join(", ", s_rates)}]",
        };
        rates.Validators.Add(static result =>
        {
            if (!result.Tokens.All(static token => int.TryParse(token.Value, out var rate) && rate > 0))
            {
                result.AddError("--rate must be a whole number above 0");
            }
        });
        var command = new Command("latency", "p99 against an offered rate (open loop): three nodes, beside the rivals of 'broker'.")
        {
            rates,
        };
        var systems = new SystemOptions(command, Features.None);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var defaults = schedule.IsSmoke(parsed) ? s_smokeRates : s_rates;
                await new LatencyBench(schedule.Read(parsed)).RunAsync(
                    await systems.ReadAsync(parsed, hasMetrics: false, stop),
                    parsed.GetValue(rates) is [_, ..] chosen ? chosen : defaults,
                    stop
                );
            }
        );
    }

    private async Task RunAsync(BrokerKind[] kinds, int[] rates, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var systems = new List<(IBroker Broker, IPublisher Client)>();
        foreach (var kind in kinds)
        {
            var broker = owner.Add(await kind.StartAsync(folder, _payload.Length, stop));
            var client = owner.Add(await broker.ConnectAsync(0, stop));
            await Console.Error.WriteLineAsync($"{broker.Name}: warm-up");
            var warmUp = await ClosedLoop.RunAsync(Load.Standard.Callers(client), schedule.WarmUp, stop);
            await Load.EmptyAsync(broker, client, warmUp.Operations, schedule.WarmUp, stop);
            systems.Add((broker, client));
        }

        try
        {
            foreach (var rate in rates.Distinct().Order())
            {
                for (var number = 1; number <= schedule.Rounds; number++)
                {
                    foreach (var (broker, client) in systems)
                    {
                        await Console.Error.WriteLineAsync($"{rate:N0}/s: {broker.Name}: round {number} of {schedule.Rounds}");
                        var result = await OpenLoop.RunAsync(() => new(client.PublishAsync(_payload)), rate, schedule.Time, stop);
                        await Load.EmptyAsync(broker, client, result.Round.Operations, schedule.Time, stop);
                        _rounds.Add((rate, broker.Name, result));
                    }
                }

                systems.RemoveAll(system => Results(rate, system.Broker.Name).All(static result => result.IsSaturated));
            }
        }
        finally
        {
            // The finished rounds are printed even if a later round fails.
            Print();
        }
    }

    private OpenLoop.Result[] Results(int rate, string system) =>
        [.. _rounds.Where(one => one.Rate == rate && one.System == system).Select(static one => one.Result)];

    private void Print()
    {
        Console.WriteLine(
            $"One client publishes {_payload.Length} B at a fixed rate. A latency counts from the time at which the message was due. "
                + $"A round is saturated if answers are missing {OpenLoop.Grace(schedule.Time).TotalSeconds} s after its end. "
                + "A system that is saturated in all rounds gets no higher rate. Only Wetware uses TLS."
        );
        schedule.Print();
        Print("p99", results => Latency(results, static latency => latency.P99));
        Print("p50", results => Latency(results, static latency => latency.P50));
        Print("acknowledged", static results => Describe(results, static round => round.Rate, "/s"));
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
