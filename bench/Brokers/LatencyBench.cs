using System.CommandLine;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// <c>bench latency</c>: the latency of publishes against an offered rate, in an <see cref="OpenLoop"/>. The systems take turns at each rate.
/// One that is overloaded in most rounds gets no higher rate.
/// </summary>
internal static class LatencyBench
{
    /// <summary>A system that falls so far behind is overloaded, and its round ends. More in flight would make some refuse messages.</summary>
    private static readonly TimeSpan s_lagMax = TimeSpan.FromSeconds(1);

    private static readonly int[] s_rates = [500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000];

    public static Command Command()
    {
        var rates = new Option<int[]>("--rate")
        {
            Description = "An offered rate, in messages per second.",
            DefaultValueFactory = static _ => s_rates,
        };
        rates.Validators.Add(static result =>
        {
            if (result.Tokens.Any(static token => int.TryParse(token.Value, out var rate) && rate < 1))
            {
                result.AddError("--rate is less than 1");
            }
        });
        var command = new Command("latency", "p99 of publishes against an offered rate, beside all brokers.") { rates };
        var systems = new SystemOptions(command, Features.None);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) =>
                await RunAsync(
                    await systems.ReadAsync(parsed, hasMetrics: false, stop),
                    [.. parsed.GetValue(rates)!.Distinct().Order().Take(schedule.IsSmoke(parsed) ? 2 : int.MaxValue)],
                    schedule.Read(parsed),
                    stop
                )
        );
    }

    private static async Task RunAsync(BrokerKind[] kinds, int[] rates, Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var targets = new List<Target>();
        foreach (var kind in kinds)
        {
            var broker = owner.Add(await kind.StartAsync(folder, Load.Standard.Bytes, stop));
            targets.Add(new(broker, owner.Add(await broker.ConnectAsync(0, stop))));
            await targets[^1].WarmUpAsync(schedule.WarmUp, stop);
        }

        try
        {
            foreach (var rate in rates.SelectMany(rate => Enumerable.Repeat(rate, schedule.Rounds)))
            {
                foreach (var target in targets.Where(target => !rates.Any(lower => lower < rate && target.IsOverloaded(lower))))
                {
                    await target.MeasureAsync(rate, schedule.Time, stop);
                }
            }
        }
        finally
        {
            // A failure keeps the rounds before it.
            Console.WriteLine("One client publishes 256 B at a fixed rate. A latency counts from the time at which its message was due.");
            schedule.Print();
            Print("p99", static latency => latency.P99);
            Print("p50", static latency => latency.P50);
        }

        void Print(string name, Func<Percentiles, double> figure) =>
            Table.Print(
                [$"{LineCharts.Offered}, {name}", .. targets.Select(static target => $"latency: {target.Name}")],
                rates.Select(rate => targets.Select(target => target.Describe(rate, figure)).Prepend($"{rate:N0}/s").ToArray())
            );
    }

    private sealed class Target(IBroker broker, IPublisher client)
    {
        private readonly byte[] _payload = RandomNumberGenerator.GetBytes(Load.Standard.Bytes);
        private readonly List<(int Rate, Percentiles Latency, bool IsOverloaded)> _rounds = [];

        public string Name => broker.Name;

        public bool IsOverloaded(int rate) => _rounds.Where(one => one.Rate == rate).Sum(static one => one.IsOverloaded ? 1 : -1) > 0;

        public async Task WarmUpAsync(TimeSpan time, CancellationToken stop)
        {
            await Console.Error.WriteLineAsync($"{Name}: warm-up");
            var round = await ClosedLoop.RunAsync(Load.Standard.Callers(client), time, stop);
            await Load.EmptyAsync(broker, client, round.Operations, time, stop);
        }

        public async Task MeasureAsync(int rate, TimeSpan time, CancellationToken stop)
        {
            using var load = new OpenLoop(() => new(client.PublishAsync(_payload)), rate)
            {
                InFlightMax = (int)(rate * s_lagMax.TotalSeconds),
            };
            var round = await load.RunAsync(time, stop);
            await Console.Error.WriteLineAsync($"{rate:N0}/s: {Name}: {round.Rate:N0}/s, p99 {round.Latency.P99:0.00} ms");
            await Load.EmptyAsync(broker, client, round.Operations, time, stop);
            _rounds.Add((rate, round.Latency, load.HasGivenUp || round.Time > time + s_lagMax));
        }

        public string Describe(int rate, Func<Percentiles, double> figure) =>
            IsOverloaded(rate)
                ? "overloaded"
                : Spread.Of(_rounds.Where(one => one.Rate == rate).Select(one => (double?)figure(one.Latency)))?.Describe(" ms") ?? "-";
    }
}
