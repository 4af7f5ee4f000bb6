using System.CommandLine;
using System.Globalization;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;
using static System.FormattableString;

namespace Wetware.Bench.Grains;

/// <summary>Writes of Orleans grains in one silo: to an embedded node, and to one Redis. Both sync each write before they answer.</summary>
internal static class GrainBench
{
    private static readonly int[] s_inFlight = [1, 64, 1_024];

    public static Command Command()
    {
        var smoke = new SmokeOption();
        var seconds = new CountOption("--seconds", 20, "The length of a round.", min: 1);
        var command = new Command("grains", "Writes of Orleans grains, beside Microsoft's provider for Redis. Needs redis-server.")
        {
            smoke,
            seconds,
        };
        command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(smoke) ? 20 : 1_000 * parsed.GetValue(seconds), stop));
        return command;
    }

    private static async Task<int> RunAsync(int milliseconds, CancellationToken stop)
    {
        if (!Servers.IsInstalled("redis-server"))
        {
            await Console.Error.WriteLineAsync("bench: redis-server is not on the PATH");
            return 1;
        }

        using var folder = new TemporaryFolder();
        using var servers = new Servers();
        var port = Ports.Take();
        var options = $"--bind 127.0.0.1 --port {port} --logfile log --appendonly yes --appendfsync always";
        servers.Start("redis-server", ["--dir", Directory.CreateDirectory(folder.Take()).FullName, "--save", "", .. options.Split(' ')]);
        using var ours = Silo($"--Wetware:DataFolder={folder.Take()}");
        using var theirs = Silo($"--Redis=127.0.0.1:{port}");
        await RoundAsync(s_inFlight[1], 5 * Math.Min(milliseconds, 4_000));
        Console.WriteLine("| grains that write | Wetware | Redis, `appendfsync always` | Wetware / Redis |");
        Console.WriteLine("| --- | --- | --- | --- |");
        foreach (var callers in s_inFlight)
        {
            var rounds = new List<(double Ours, double Theirs)>();
            while (rounds.Count < 3)
            {
                rounds.Add(await RoundAsync(callers, milliseconds));
            }

            double[] one = [.. rounds.Select(static round => round.Ours).Order()];
            double[] other = [.. rounds.Select(static round => round.Theirs).Order()];
            Console.WriteLine(Invariant($"| {callers:N0} | {Cell(one)} | {Cell(other)} | {one[1] / other[1]:0.00} |"));
        }

        return 0;

        async Task<(double, double)> RoundAsync(int callers, int time) =>
            (await RateAsync(ours, callers, time, stop), await RateAsync(theirs, callers, time, stop));

        static string Cell(double[] rates) => Invariant($"{rates[1]:N0}/s ({rates[0]:N0} to {rates[2]:N0})");
    }

    private static Child Silo(string storage) =>
        new(
            "dotnet",
            [
                Path.Combine(AppContext.BaseDirectory, "../../../Grains/Silo/bin/Release/net10.0/grains-silo.dll"),
                $"--SiloPort={Ports.Take()}",
                storage,
            ]
        );

    private static async Task<double> RateAsync(Child silo, int callers, int milliseconds, CancellationToken stop)
    {
        await silo.Input.WriteLineAsync(Invariant($"{callers} {milliseconds}"));
        var rate = await silo.LineAsync(stop).WaitAsync(TimeSpan.FromMinutes(2, milliseconds: milliseconds), stop);
        return double.Parse(rate, CultureInfo.InvariantCulture);
    }
}
