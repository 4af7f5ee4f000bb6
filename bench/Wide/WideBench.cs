using System.CommandLine;
using System.Text.RegularExpressions;
using Wetware.Bench.Brokers;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using Wetware.Tooling;
using static System.FormattableString;

namespace Wetware.Bench.Wide;

/// <summary>
/// <c>bench wide</c>: times each feature through C#, HTTP and <c>ww</c> beside its yardstick, and prints the worst ratios first. It finds
/// paths that are many times too slow, and is too brief for smaller differences.
/// </summary>
internal static class WideBench
{
    /// <summary>A smoke run has one part in this many of the time and the items.</summary>
    private const int SmokeDivisor = 100;

    public static Command Command()
    {
        var pattern = new Argument<string>("cases")
        {
            Description = "A regular expression for the names of the cases. Their yardsticks run too.",
            DefaultValueFactory = _ => ".",
        };
        var rounds = new CountOption("--rounds", 2, "How often all cases run in turn. The best round of each counts.", min: 1);
        var smoke = new SmokeOption();
        var command = new Command("wide", "Each feature through C#, HTTP and ww, beside its yardstick; the worst ratios first.")
        {
            pattern,
            rounds,
            smoke,
        };
        return command.WithReport(
            (parsed, stop) =>
                parsed.GetValue(smoke)
                    ? RunAsync(parsed.GetValue(pattern)!, rounds: 1, SmokeDivisor, stop)
                    : RunAsync(parsed.GetValue(pattern)!, parsed.GetValue(rounds), divisor: 1, stop)
        );
    }

    private static async Task RunAsync(string pattern, int rounds, int divisor, CancellationToken stop)
    {
        var wanted = Parse(pattern);
        using var folder = new TemporaryFolder();
        await using var nodes = await new WwBroker(folder, WwBuild.Own) { HasHttp = true }.StartAsync(stop);
        await using var client = await WetwareClient.ConnectAsync([nodes.Addresses[0]], WetwareClientOptions.Default, stop);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(nodes.Urls[0]) };
        http.DefaultRequestHeaders.Authorization = nodes.Login;
        var lab = new WideLab(nodes, client.Session, TimeSpan.FromSeconds(1) / divisor, divisor, stop);
        List<WideCase> all =
        [
            .. new QueueCases(lab).All(),
            .. new ServiceCases(lab).All(),
            .. new HttpCases(lab, http).All(),
            .. new CommandCases(lab, folder).All(),
        ];
        var chosen = all.FindAll(one => wanted.IsMatch(one.Name));
        if (chosen.Count == 0)
        {
            throw new InvalidDataException(
                $"no case matches '{pattern}'; the cases are: {string.Join("; ", all.Select(static one => one.Name))}"
            );
        }

        var best = await MeasureAsync(all.FindAll(one => chosen.Exists(other => one == other || one.Name == other.Yardstick)), rounds);
        Table.Print(
            ["case", "rate", "times slower", "yardstick", "log entries for each", "CPU of the nodes for each"],
            chosen.OrderByDescending(one => Ratio(one) ?? 0).Select(Row)
        );

        double? Ratio(WideCase one) => one.Yardstick is null ? null : best[one.Yardstick].Round.Rate / best[one.Name].Round.Rate;

        string[] Row(WideCase one)
        {
            var (round, entries) = best[one.Name];
            return
            [
                one.Name,
                RateOf(round),
                Ratio(one) is { } ratio ? Invariant($"{ratio:N1}") : "-",
                one.Yardstick ?? "-",
                Invariant($"{entries / (double)round.Operations:N3}"),
                round.ServerTime is { } time ? Invariant($"{time.TotalMicroseconds / round.Operations:N1} us") : "-",
            ];
        }
    }

    private static string RateOf(Round round) => round.Rate < 10 ? Invariant($"{round.Rate:N1}/s") : Invariant($"{round.Rate:N0}/s");

    private static Regex Parse(string pattern)
    {
        try
        {
            return new(pattern, RegexOptions.None, TimeSpan.FromSeconds(1));
        }
        catch (RegexParseException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }
    }

    private static async Task<Dictionary<string, WideResult>> MeasureAsync(List<WideCase> cases, int rounds)
    {
        Dictionary<string, WideResult> best = [with(StringComparer.Ordinal)];
        foreach (var one in Enumerable.Repeat(cases, rounds).SelectMany(static round => round))
        {
            await Console.Error.WriteAsync($"{one.Name}: ");
            var result = await one.RunAsync();
            await Console.Error.WriteLineAsync(RateOf(result.Round));
            if (!best.TryGetValue(one.Name, out var earlier) || result.Round.Rate > earlier.Round.Rate)
            {
                best[one.Name] = result;
            }
        }

        return best;
    }
}
