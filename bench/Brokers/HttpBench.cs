using System.CommandLine;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Brokers;

/// <summary>Compares the HTTP API with etcd's JSON gateway. Each has three servers and the same client, and they take turns.</summary>
internal static class HttpBench
{
    private static readonly Load s_load = new(64, 1, 256);

    public static Command Command()
    {
        var rounds = new CountOption("--rounds", 5, "How often the load is run.", min: 1);
        var seconds = new CountOption("--seconds", 4, "The duration of a round, after a warm-up of a quarter of it.", min: 1);
        var smoke = new SmokeOption();
        var command = new Command("http", "64 publishers over HTTP: three nodes, compared with etcd's JSON gateway.")
        {
            rounds,
            seconds,
            smoke,
        };
        command.SetAction(
            (parsed, stop) =>
                parsed.GetValue(smoke)
                    ? RunAsync(withEtcd: false, 1, TimeSpan.FromMilliseconds(200), stop)
                    : RunAsync(Servers.IsInstalled("etcd"), parsed.GetValue(rounds), TimeSpan.FromSeconds(parsed.GetValue(seconds)), stop)
        );
        return command;
    }

    private static async Task RunAsync(bool withEtcd, int rounds, TimeSpan time, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        using var ours = new HttpNodes();
        await ours.StartAsync(folder, stop);
        await using var etcd = withEtcd ? (EtcdBroker)await EtcdBroker.StartAsync(folder, stop) : null;
        await using var counter = etcd is null ? null : await etcd.ConnectAsync(0, stop);
        List<IBroker> brokers = [HttpBroker.Of(ours, isIdempotent: false), HttpBroker.Of(ours, isIdempotent: true)];
        if (etcd is not null)
        {
            brokers.Add(HttpBroker.Of(etcd, counter!));
        }

        // Young processes compile their code while they work.
        _ = await s_load.RunAsync(brokers[0], TimeSpan.Zero, 7 * time, stop);
        var runs = new List<(string Name, Load.Measured Run)>();
        foreach (var broker in Enumerable.Repeat(brokers, rounds).SelectMany(static round => round))
        {
            runs.Add((broker.Name, await s_load.RunAsync(broker, time / 4, time, stop)));
            await Console.Error.WriteLineAsync($"{broker.Name}: {runs[^1].Run.PerSecond:N0}/s");
        }

        Console.WriteLine($"| {s_load.Name} | throughput | median latency |\n| --- | --- | --- |");
        foreach (var system in runs.GroupBy(static one => one.Name, static one => one.Run))
        {
            var median = system.OrderBy(static run => run.PerSecond).ElementAt(rounds / 2);
            Console.WriteLine($"| {system.Key} | {median.PerSecond:N0}/s | {median.Median:0.00} ms |");
        }
    }
}
