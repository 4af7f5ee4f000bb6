using System.CommandLine;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Brokers;

/// <summary>
/// Compares three nodes (<c>ww start</c>, default options, TLS) with three servers of other systems, and with <c>Floor</c>, a minimal
/// replicated write that shows the best result possible on this host.
/// </summary>
internal static class BrokerBench
{
    private static readonly Load[] s_loads =
    [
        new(1, 1, 256),
        Load.Standard,
        new(4, 16, 256),
        new(8, 128, 256),
        Load.Batches,
        new(4, 64, 256, Operation.EndToEnd),
        new(1, 64, 10 << 10),
        new(4, 16, 256, Operation.Keys, ReadPercent: 0),
        new(4, 16, 256, Operation.Keys, ReadPercent: 90),
        new(4, 16, 256, Operation.Keys, ReadPercent: 100),
        new(64, 1, 256, Operation.Keys, ReadPercent: 90),
    ];

    private static readonly string[] s_floors = [Floor.Name, Floor.SecureName];

    /// <summary>Rounds of full length, but only two, so that comparing three systems takes three minutes.</summary>
    private static readonly Schedule s_quick = Schedule.Default with { WarmUp = TimeSpan.FromSeconds(10), Rounds = 2 };

    /// <summary>The offered rates of the quick run, each for a round of <see cref="s_quickOffer"/>.</summary>
    private static readonly int[] s_quickRates = [200, 1_000, 5_000, 25_000];
    private static readonly TimeSpan s_quickOffer = TimeSpan.FromSeconds(4);

    public static Command Command()
    {
        string[] names = [.. s_loads.Select(static load => load.Name), IdleConsumers.Name];
        var only = new Option<string[]>("--load")
        {
            Description = $"Runs only the loads whose name contains this text, such as 'keys'. The loads:\n{string.Join('\n', names)}",
        };
        only.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => !names.Any(name => name.Contains(token.Value, StringComparison.Ordinal))))
            {
                result.AddError($"--load '{token.Value}' is in none of: {string.Join("; ", names)}");
            }
        });
        var metrics = new Option<bool>("--metrics")
        {
            Description = "Report the busy time of the Raft loop. Nodes then collect all their metrics, which slows them.",
        };
        var checkpointFile = new Option<FileInfo?>("--checkpoint")
        {
            Description = "Keeps finished loads in this file. If the run fails, the same command continues with the load that failed.",
        };
        var bytes = new BytesOption();
        var inFlight = new CountOption("--in-flight", Load.Standard.InFlight, "The concurrent callers of your own load.", min: 1);
        var command = new Command("broker", "Messages and keys: three nodes, beside the floors, Redis, Valkey, RabbitMQ, etcd and NATS.")
        {
            only,
            bytes,
            inFlight,
            metrics,
            checkpointFile,
            FloorServer.Command(),
        };
        var systems = new SystemOptions(command, Features.None, s_floors).WithRunningServers(command);
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var isSmoke = schedule.IsSmoke(parsed);
                var isOwn = parsed.GetResult(bytes) is { Implicit: false } || parsed.GetResult(inFlight) is { Implicit: false };
                var loads = s_loads.Where(load => IsChosen(load.Name));
                if (isOwn)
                {
                    // Without --load, it publishes. With it, each chosen kind of load gets the user's size and callers.
                    loads = (parsed.GetValue(only) is [_, ..] ? loads : [Load.Standard])
                        .Select(load => load with { Clients = 1, InFlight = parsed.GetValue(inFlight), Bytes = parsed.GetValue(bytes) })
                        .Distinct();
                }

                var kinds = await systems.ReadAsync(parsed, parsed.GetValue(metrics), stop);
                var checkpoint = parsed.GetValue(checkpointFile) is { } file
                    ? new Checkpoint(file.FullName, Conditions(parsed, kinds, systems.Builds(parsed)))
                    : null;
                await CompareAsync(
                    kinds,
                    Array.FindAll(s_floors, floor => systems.Has(parsed, floor)),
                    isSmoke ? loads.DistinctBy(static load => load.Operation) : loads,
                    schedule.Read(parsed),
                    checkpoint,
                    offers: null,
                    stop
                );
                if (!isSmoke && !isOwn && IsChosen(IdleConsumers.Name) && systems.Has(parsed, "ww"))
                {
                    using var folder = new TemporaryFolder();
                    await using var ours = await new WwBroker(folder, WwBuild.Own).StartAsync(stop);
                    await IdleConsumers.RunAsync(ours, stop);
                }

                checkpoint?.Delete();

                bool IsChosen(string name) =>
                    parsed.GetValue(only) is not [_, ..] texts || texts.Any(text => name.Contains(text, StringComparison.Ordinal));
            }
        );
    }

    public static Command QuickCommand()
    {
        var smoke = new SmokeOption();
        var command = new Command(
            "quick",
            "Start here: one load beside the floor and one installed rival, with a report. Takes three minutes."
        )
        {
            smoke,
        };
        return command.WithReport(
            (parsed, stop) =>
            {
                BrokerKind[] kinds = [BrokerKind.Of(WwBuild.Own), .. BrokerKind.Rivals.Where(static rival => rival.IsInstalled).Take(1)];
                if (kinds.Length == 1)
                {
                    Console.WriteLine("For a rival, put redis-server, valkey-server, rabbitmq-server, etcd or nats-server on the PATH.");
                }

                var isSmoke = parsed.GetValue(smoke);
                if (!isSmoke)
                {
                    Console.Error.WriteLine("This takes about three minutes. 'bench broker' runs all installed rivals and all loads.");
                }

                var schedule = isSmoke ? Schedule.Smoke : s_quick;
                var offering = isSmoke ? schedule : new(schedule.WarmUp, Rounds: 1, s_quickOffer);
                var offers = new LatencyBench(offering, Load.Standard.Bytes, isSmoke ? s_quickRates[..2] : s_quickRates);
                return CompareAsync(kinds, [Floor.Name], [Load.Standard], schedule, checkpoint: null, offers, stop);
            },
            "artifacts/quick.html"
        );
    }

    /// <summary>
    /// Describes what must stay the same when a run continues from a checkpoint file. A rival's version is left out, because each version
    /// has its own column.
    /// </summary>
    private static string Conditions(ParseResult parsed, BrokerKind[] kinds, WwBuild[] builds)
    {
        var run = AreaProcess.Begin(string.Join(' ', parsed.Tokens));
        var folders = builds.Select(static build => Path.GetDirectoryName(build.Program)!).Append(AppContext.BaseDirectory);
        var digests = string.Join(' ', folders.Select(Checkpoint.DigestOfBuild));
        return $"{run.Command}; {string.Join(' ', kinds.Select(static kind => kind.Name))}; {run.Versions}; {digests}; {run.Machine}";
    }

    private static async Task CompareAsync(
        BrokerKind[] kinds,
        string[] floors,
        IEnumerable<Load> loads,
        Schedule schedule,
        Checkpoint? checkpoint,
        LatencyBench? offers,
        CancellationToken stop
    )
    {
        var comparison = new Comparison(schedule);
        try
        {
            foreach (var load in loads)
            {
                if (checkpoint?.Find(load.Name) is { } finished)
                {
                    await Console.Error.WriteLineAsync($"{load.Name}: taken from the checkpoint", CancellationToken.None);
                    Array.ForEach(finished, one => comparison.Add(load.Name, one.System, one.Round));
                    continue;
                }

                // Each load has new servers, so that its figures do not depend on the loads before it.
                using var folder = new TemporaryFolder();
                await using var owner = new Resources();
                var cells = new List<Comparison.Cell>();
                var brokers = new List<IBroker>();
                foreach (var kind in kinds.Where(kind => kind.Features.HasFlag(load.Needs)))
                {
                    brokers.Add(owner.Add(await kind.StartAsync(folder, load.Bytes, stop)));
                    cells.Add(await load.ConnectAsync(brokers[^1], owner, stop));
                }

                foreach (var floor in load.Operation == Operation.Publish ? floors : [])
                {
                    cells.Add(await owner.Add(new Floor(load, isSecure: floor == Floor.SecureName)).StartAsync(folder, stop));
                }

                await comparison.MeasureAsync(cells);
                checkpoint?.Save(load.Name, comparison.RoundsOf(load.Name));
                if (offers is not null)
                {
                    await offers.MeasureAsync(brokers, owner, stop);
                }
            }
        }
        finally
        {
            // The finished rounds are printed even if a later round fails.
            Console.WriteLine(
                "Each system that the benchmark starts has three servers on this machine. No such rival uses TLS. Wetware does. "
                    + "Its client batches concurrent calls, and opens a second connection to the leader if its own node does not lead."
                    + (
                        floors.Length > 0
                            ? " The floor is no rival: its three processes only send, sync and answer, which takes the least time."
                            : ""
                    )
                    + (
                        floors.Contains(Floor.SecureName)
                            ? " The secure floor adds TLS, checksums and an awaiting caller for each message."
                            : ""
                    )
                    + (
                        Array.Exists(kinds, static kind => kind.Name == "redis")
                            ? " Redis has no consensus, and waits for no replica's sync."
                            : ""
                    )
                    + (Array.Exists(kinds, static kind => kind.Name == "valkey") ? " Valkey has no consensus." : "")
                    + " CPU and bytes written are sums of all servers; memory is that of the largest."
            );
            comparison.Print();
            offers?.Print();
        }
    }
}
