using System.CommandLine;
using System.Globalization;
using System.Runtime;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Brokers;

/// <summary>
/// Compares three nodes (<c>ww start</c>, default options, TLS) with three servers of other systems, as far as these are installed. The
/// systems take turns, and the medians are compared.
/// </summary>
internal static class BrokerBench
{
    private const int WarmUpStepsMax = 8;

    private static readonly Load[] s_loads =
    [
        new(1, 1, 256),
        new(1, 64, 256),
        new(4, 16, 256),
        new(8, 128, 256),
        new(4, 64, 256) { IsConsumed = true },
        new(1, 64, 10 << 10),
        new(4, 16, 256, ReadPercent: 0),
        new(4, 16, 256, ReadPercent: 90),
        new(4, 16, 256, ReadPercent: 100),
        new(64, 1, 256, ReadPercent: 90),
    ];

    /// <summary>The time under load in which three nodes on two cores optimize their write path.</summary>
    private static readonly TimeSpan s_compileTime = TimeSpan.FromSeconds(30);

    private static readonly Load s_warmUp = new(4, 16, 256);

    private static readonly (string Name, bool IsInstalled, Starter Start)[] s_systems =
    [
        ("ww", true, WwBroker.StartAsync),
        ("etcd", Servers.IsInstalled("etcd"), EtcdBroker.StartAsync),
        ("nats", Servers.IsInstalled("nats-server"), static (folder, stop) => NatsBroker.StartAsync(folder, wantsSync: true, stop)),
        ("nats-default", Servers.IsInstalled("nats-server"), static (folder, stop) =>
            NatsBroker.StartAsync(folder, wantsSync: false, stop)
        ),
        ("rabbitmq", RabbitBroker.Program is not null, RabbitBroker.StartAsync),
        ("redis", Servers.IsInstalled("redis-server"), RedisBroker.StartAsync),
    ];

    private delegate Task<IBroker> Starter(TemporaryFolder folder, CancellationToken cancellationToken);

    public static Command Command()
    {
        var chosen = new Argument<string[]>("system")
        {
            Description = "The systems. [default: all that are installed]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        chosen.AcceptOnlyFromAmong([.. s_systems.Select(static system => system.Name)]);
        var rounds = new CountOption("--rounds", 5, "How often each load is run.", min: 1);
        var seconds = new CountOption("--seconds", 5, "The duration of each load, after a warm-up of a quarter of it.", min: 1);
        var only = new Option<string[]>("--load") { Description = "Runs only the loads whose name contains this text, such as 'keys'." };
        var others = new Option<FileInfo[]>("--against")
        {
            Description = "Another build of ww, which gets its own column.",
        }.AcceptExistingOnly();
        var smoke = new SmokeOption();
        var command = new Command("broker", "Published messages and keys: three nodes, compared with etcd, NATS, RabbitMQ and Redis.")
        {
            chosen,
            rounds,
            seconds,
            only,
            others,
            smoke,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var isSmoke = parsed.GetValue(smoke);
                var names = isSmoke ? ["ww"] : parsed.GetValue(chosen)!;
                var time = isSmoke ? TimeSpan.FromMilliseconds(200) : TimeSpan.FromSeconds(parsed.GetValue(seconds));
                var loads = s_loads.Where(load => IsChosen(load.Name) && (!isSmoke || load.Clients < 64));
                var idle = IsChosen(IdleConsumers.Name) && !isSmoke;
                return RunAsync(
                    Choose(names, parsed.GetValue(others)!),
                    loads,
                    idle,
                    isSmoke ? 1 : parsed.GetValue(rounds),
                    time,
                    cancellationToken
                );

                bool IsChosen(string name) =>
                    parsed.GetValue(only) is not [_, ..] texts || texts.Any(text => name.Contains(text, StringComparison.Ordinal));
            }
        );
        return command;
    }

    private static IEnumerable<Starter> Choose(string[] names, FileInfo[] builds) =>
        s_systems
            .Where(system => names.Contains(system.Name) || (names.Length == 0 && system.IsInstalled))
            .Select(static system => system.Start)
            .Concat(builds.Select(static build => new Starter((folder, stop) => WwBroker.StartAsync(folder, build.FullName, stop))));

    private static async Task<int> RunAsync(
        IEnumerable<Starter> systems,
        IEnumerable<Load> loads,
        bool withIdle,
        int rounds,
        TimeSpan time,
        CancellationToken cancellationToken
    )
    {
        using var folder = new TemporaryFolder();
        var brokers = new List<IBroker>();
        try
        {
            foreach (var start in systems)
            {
                var broker = await start(folder, cancellationToken);
                // A release of NATS that cannot sync would run twice.
                if (brokers.Exists(other => other.Name == broker.Name))
                {
                    await broker.DisposeAsync();
                    continue;
                }

                brokers.Add(broker);
            }

            // Young processes compile their code while they work.
            foreach (var broker in brokers)
            {
                _ = await s_warmUp.RunAsync(
                    broker,
                    TimeSpan.Zero,
                    broker is WwBroker && time.TotalSeconds >= 1 ? s_compileTime : time,
                    cancellationToken
                );
            }

            var rows = new List<(Load Load, List<Load.Measured> Medians)>();
            foreach (var load in loads)
            {
                await Console.Error.WriteLineAsync(load.Name);
                rows.Add((load, await CompareAsync(brokers, load, rounds, time, cancellationToken)));
            }

            Print("throughput", brokers, rows, static run => $"{run.PerSecond:N0}/s");
            Print("median latency", brokers, rows, static run => $"{run.Median:0.00} ms");
            Print("processor time of all servers for one operation", brokers, rows, static run => $"{1000 * run.Processor:N0} us");
            if (withIdle && brokers[0] is WwBroker ours)
            {
                await IdleConsumers.RunAsync(ours, cancellationToken);
            }

            return 0;
        }
        finally
        {
            foreach (var broker in brokers)
            {
                await broker.DisposeAsync();
            }
        }
    }

    private static async Task<List<Load.Measured>> CompareAsync(
        List<IBroker> brokers,
        Load load,
        int rounds,
        TimeSpan time,
        CancellationToken cancellationToken
    )
    {
        var results = brokers.ConvertAll(static _ => new List<Load.Measured>());
        var clients = brokers.ConvertAll(static broker => new Connections(broker));
        try
        {
            foreach (var connections in clients.Where(one => load.Suits(one.Broker)))
            {
                await load.ConnectAsync(connections, cancellationToken);
                await WarmUpAsync(load, connections, time, cancellationToken);
            }

            for (var round = 0; round < rounds; round++)
            {
                foreach (var (i, connections) in clients.Index())
                {
                    results[i].Add(load.Suits(brokers[i]) ? await load.RunAsync(connections, time / 4, time, cancellationToken) : default);
                }
            }
        }
        finally
        {
            foreach (var connections in clients)
            {
                await connections.DisposeAsync();
            }
        }

        return results.ConvertAll(static all => all.OrderBy(static run => run.PerSecond).ElementAt(all.Count / 2));
    }

    /// <summary>Runs a load until this process has nearly stopped compiling its client, which takes the processor from the servers.</summary>
    private static async Task WarmUpAsync(Load load, Connections connections, TimeSpan time, CancellationToken cancellationToken)
    {
        for (var step = 0; step < WarmUpStepsMax; step++)
        {
            var before = JitInfo.GetCompilationTime();
            _ = await load.RunAsync(connections, TimeSpan.Zero, time / 2, cancellationToken);
            if (JitInfo.GetCompilationTime() - before < time / 20 || time < TimeSpan.FromSeconds(1))
            {
                return;
            }
        }
    }

    private static void Print(
        string what,
        List<IBroker> brokers,
        List<(Load Load, List<Load.Measured> Medians)> rows,
        Func<Load.Measured, FormattableString> cell
    )
    {
        Console.WriteLine($"| {what} | {string.Join(" | ", brokers.Select(static broker => broker.Name))} |");
        Console.WriteLine($"| --- |{string.Concat(brokers.Select(static _ => " --- |"))}");
        foreach (var (load, medians) in rows)
        {
            var cells = medians.Select(median => median == default ? "-" : cell(median).ToString(CultureInfo.InvariantCulture));
            Console.WriteLine($"| {load.Name} | {string.Join(" | ", cells)} |");
        }

        Console.WriteLine();
    }
}
