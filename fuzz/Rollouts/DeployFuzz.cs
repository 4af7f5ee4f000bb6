using System.CommandLine;
using System.Diagnostics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Fuzz.Rollouts;

/// <summary>
/// Copies (running instances) of a web application go through deployments under load. None may crash, nothing that was acknowledged may be
/// lost or doubled, and a broken build must not get past its first copy.
/// </summary>
internal static class DeployFuzz
{
    private const string Stable = "stable";
    private const string Ephemeral = "ephemeral";

    public static Command Command()
    {
        var seed = new SeedOption();
        var minutes = new MinutesOption(30);
        var busy = new CountOption(
            "--busy",
            Math.Max(1, Environment.ProcessorCount / 2),
            "The number of threads that only burn processor time.",
            min: 0
        );
        var disks = new Option<string?>("--disks")
        {
            Description = "Runs only with such disks. By default, each kind gets half of the time.",
        };
        var command = new Command(
            "deploy",
            "Real web hosts under load: restarts, surges, scaling, new versions, rollbacks and broken builds."
        )
        {
            seed,
            minutes,
            busy,
            disks.AcceptOnlyFromAmong(Stable, Ephemeral),
            CopyCommand(),
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var chosen = seed.Of(parsed);
                string[] kinds = parsed.GetValue(disks) is { } only ? [only] : [Ephemeral, Stable];
                foreach (var kind in kinds)
                {
                    if (!await RunAsync(chosen, kind, parsed.GetValue(minutes) / kinds.Length, parsed.GetValue(busy), stop))
                    {
                        return 1;
                    }
                }

                return 0;
            }
        );
        return command;
    }

    private static Command CopyCommand()
    {
        var settings = new Argument<string[]>("settings");
        var command = new Command("copy", "One copy of the application.") { settings };
        command.Hidden = true;
        command.SetAction(parsed => WebApp.Run(parsed.GetRequiredValue(settings)));
        return command;
    }

    private static async Task<bool> RunAsync(ulong seed, string disks, double minutes, int busy, CancellationToken stop)
    {
        var again = FormattableString.Invariant($"operator deploy --seed {seed} --disks {disks} --minutes {minutes} --busy {busy}");
        Console.WriteLine(again);
        var random = new Prng(disks == Stable ? seed : ~seed);
        using var fleet = new Fleet(disks == Ephemeral, random.Chance(0.5) ? ["Wetware:SnapshotEntries=2000"] : []);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var traffic = new Traffic(fleet);
        var customers = traffic.Start(end.Token);
        var deploying = DeployAsync(fleet, traffic, customers, random.Next(), TimeSpan.FromMinutes(minutes), end.Token);
        Task[] all = [deploying, fleet.ProbeAsync(end.Token), .. customers, .. Enumerable.Range(0, busy).Select(_ => BurnAsync(end.Token))];
        try
        {
            await foreach (var ended in Task.WhenEach(all).TakeWhile(task => task != deploying))
            {
                await ended;
            }

            await deploying;
            return true;
        }
        catch (Exception failure) when (failure is ProcessFailure or WetwareException)
        {
            Console.WriteLine($"FAILED: {failure.Message}\nthe logs of the copies: {fleet.SaveLogs()}");
            Console.WriteLine($"the same deployments, though not the same moments: dotnet run -c Release --project fuzz -- {again}");
            return false;
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task DeployAsync(Fleet fleet, Traffic traffic, Task[] customers, ulong seed, TimeSpan time, CancellationToken stop)
    {
        var orchestrator = new Orchestrator(fleet, traffic, seed, stop);
        await orchestrator.FoundAsync();
        var deployments = 0;
        for (var clock = Stopwatch.StartNew(); deployments == 0 || clock.Elapsed < time; deployments++)
        {
            var before = traffic.Acknowledged;
            await Fleet.UntilAsync(() => traffic.Acknowledged > before + 100, static () => "the ready copies serve no requests", stop);
            await orchestrator.DeployAsync();
        }

        traffic.End();
        await Task.WhenAll(customers);
        await using var client = await WetwareClient.ConnectAsync(
            [.. fleet.Running.Select(static copy => copy.Address)],
            WetwareClientOptions.Default,
            stop
        );
        await new Audit(client.Session, traffic, stop).RunAsync();
        Console.WriteLine($"{deployments} deployments, {traffic.Acknowledged} acknowledged requests: none lost or doubled");
    }

    public static Task BurnAsync(CancellationToken stop) =>
        Task.Factory.StartNew(
            () =>
            {
                while (!stop.IsCancellationRequested)
                {
                    Thread.SpinWait(1_000);
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
