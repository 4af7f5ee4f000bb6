using System.CommandLine;
using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Brokers;

/// <summary>
/// Compares three nodes (<c>ww start</c>, default options, TLS) with three servers of other systems, as far as these are installed. The
/// systems take turns, and the medians are compared.
/// </summary>
internal static class BrokerBench
{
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

    private static readonly Load s_warmUp = new(4, 16, 256);

    private static readonly (string Name, string? Program, Func<TemporaryFolder, CancellationToken, Task<IBroker>> Start)[] s_systems =
    [
        ("ww", null, WwBroker.StartAsync),
        ("etcd", "etcd", EtcdBroker.StartAsync),
        ("nats", "nats-server", NatsBroker.StartAsync),
        ("rabbitmq", "/usr/lib/rabbitmq/bin/rabbitmq-server", RabbitBroker.StartAsync),
        ("redis", "redis-server", RedisBroker.StartAsync),
    ];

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
        var smoke = new SmokeOption();
        var command = new Command("broker", "Published messages and keys: three nodes, compared with etcd, NATS, RabbitMQ and Redis.")
        {
            chosen,
            rounds,
            seconds,
            only,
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
                return RunAsync(names, loads, idle, isSmoke ? 1 : parsed.GetValue(rounds), time, cancellationToken);

                bool IsChosen(string name) =>
                    parsed.GetValue(only) is not [_, ..] texts || texts.Any(text => name.Contains(text, StringComparison.Ordinal));
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(
        string[] names,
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
            foreach (var (name, program, start) in s_systems)
            {
                if (names.Contains(name) || (names.Length == 0 && (program is null || Servers.IsInstalled(program))))
                {
                    brokers.Add(await start(folder, cancellationToken));
                }
            }

            // Young processes compile their code while they work.
            foreach (var broker in brokers)
            {
                _ = await s_warmUp.RunAsync(broker, TimeSpan.Zero, (broker is WwBroker ? 8 : 2) * time, cancellationToken);
            }

            Console.WriteLine($"| load | {string.Join(" | ", brokers.Select(static broker => broker.Name))} |");
            Console.WriteLine($"| --- |{string.Concat(brokers.Select(static _ => " --- |"))}");
            foreach (var load in loads)
            {
                var cells = await CompareAsync(brokers, load, rounds, time, cancellationToken);
                Console.WriteLine($"| {load.Name} | {string.Join(" | ", cells)} |");
            }

            Console.WriteLine(
                "Messages per second (of Wetware's) · median time of a message · processor time of all servers for a message."
            );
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

    private static async Task<IEnumerable<string>> CompareAsync(
        List<IBroker> brokers,
        Load load,
        int rounds,
        TimeSpan time,
        CancellationToken cancellationToken
    )
    {
        var results = brokers.ConvertAll(static _ => new List<Load.Measured>());
        for (var round = 0; round < rounds; round++)
        {
            for (var i = 0; i < brokers.Count; i++)
            {
                var isAble = (load.ReadPercent is null || brokers[i].HasKeys) && (!load.IsConsumed || brokers[i].HasLeases);
                results[i].Add(isAble ? await load.RunAsync(brokers[i], time / 4, time, cancellationToken) : default);
            }
        }

        var medians = results.ConvertAll(static all => all.OrderBy(static run => run.PerSecond).ElementAt(all.Count / 2));
        return medians.Select(median =>
            median == default
                ? "-"
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"{median.PerSecond:0}/s ({median.PerSecond / medians[0].PerSecond:0.00}) · {median.Median:0.00} ms"
                        + $" · {median.Processor:0.000} ms"
                )
        );
    }
}
