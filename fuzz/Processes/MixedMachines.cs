using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Tooling;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Three copies of an application with a JSON machine change between an older build of Wetware and this one, and are then finalized. Each
/// sends commands, and ends if its replica, a reply or a message differs from its model. No comparison of the replicas may fail either.
/// </summary>
internal sealed class MixedMachines(Cluster cluster, string[] old, ulong seed, CancellationToken end)
{
    /// <summary>The commands after each step. They fill several snapshots, and last longer than a comparison of the replicas.</summary>
    private const int CommandsPerStep = 250;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);
    private static readonly string[] s_current = CopyOn(WwCommand.Folder);

    private Prng _random = new(seed);
    private int _commands;

    public static Command Command(Func<Cluster, string, Func<Task>, Task<int>> report)
    {
        var old = new Option<FileInfo>("--old") { Description = "The ww of 0.8.0 or later.", Required = true }.AcceptExistingOnly();
        var (seed, canary) = (new SeedOption(), new CanaryOption());
        var steps = new CountOption("--steps", 6, "Random upgrades and rollbacks before all are upgraded.", min: 0);
        var command = new Command("machines", "A JSON machine on copies of an older build and of this one.") { old, seed, steps, canary };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (chosen, ww, hasCanary) = (seed.Of(parsed), parsed.GetValue(old)!, parsed.GetValue(canary));
                var again =
                    $"machines --old {ww.FullName} --seed {chosen} --steps {parsed.GetValue(steps)}{(hasCanary ? " --canary" : "")}";
                Console.WriteLine(again);
                string[] program = [.. CopyOn(ww.DirectoryName!), .. hasCanary ? new[] { "--canary" } : []];
                using var cluster = new Cluster(["--seed", $"{chosen}"], hasSmallDisks: false, hasLan: false) { Program = program };
                var run = new MixedMachines(cluster, program, chosen, stop);
                return await report(cluster, again, () => hasCanary ? run.FindCanaryAsync() : run.RunAsync(parsed.GetValue(steps)));
            }
        );
        return command;
    }

    /// <summary>The folder of a release for an earlier .NET can have a build of the application for that .NET.</summary>
    private static string[] CopyOn(string wetware)
    {
        var own = Path.Combine(wetware, "json-copy.dll");
        var current = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../JsonCopy/bin/Release/net11.0/json-copy.dll"));
        return ["dotnet", File.Exists(own) ? own : current, wetware];
    }

    /// <summary>The commands that a copy has compared, its replies and messages, and the commands that it has from snapshots.</summary>
    private static (int Commands, int Receipts, int Loaded) ProgressOf(RealHost host)
    {
        var report = $"{host.Data}.compared";
        var counts = Array.ConvertAll(File.Exists(report) ? File.ReadAllText(report).Split(' ') : [], static count =>
            int.Parse(count, CultureInfo.InvariantCulture)
        );
        return counts is [var commands, var receipts, var loaded] ? (commands, receipts, loaded) : default;
    }

    private async Task RunAsync(int steps)
    {
        await StartAsync();
        for (var step = 0; step < steps; step++)
        {
            var host = cluster.Hosts[(int)_random.Below((uint)cluster.Hosts.Count)];
            await RestartAsync(host, host.Program == old ? s_current : old);
        }

        foreach (var host in cluster.Hosts.FindAll(one => one.Program == old))
        {
            await RestartAsync(host, s_current);
        }

        if (await WwCommand.RunAsync(cluster.Addresses, "upgrade", "finalize") is { } refusal)
        {
            throw new ProcessFailure($"ww upgrade finalize was refused: {refusal}");
        }

        await CheckAsync("finalize");
        await RestartAsync(cluster.Hosts[0], s_current);
        if (Array.Find(await cluster.SettledAsync(end), static view => view.Level != ClusterLevel.Max) is { } behind)
        {
            throw new ProcessFailure($"member {behind.Node} is still at level {behind.Level}");
        }
    }

    /// <summary>The older build books a wrong amount, so the first upgraded copy must fail the run.</summary>
    private async Task FindCanaryAsync()
    {
        await StartAsync();
        try
        {
            await RestartAsync(cluster.Hosts[0], s_current);
        }
        catch (ProcessFailure found)
            when (found.Message.Contains("the replica has", StringComparison.Ordinal)
                || found.Message.Contains(nameof(ConditionKind.MachineDiverged), StringComparison.Ordinal)
            )
        {
            Console.WriteLine($"the canary was found: {found.Message.Split('\n')[0]}");
            return;
        }

        throw new ProcessFailure("the canary was not found");
    }

    private async Task StartAsync()
    {
        while (cluster.Hosts.Count < 3)
        {
            cluster.Add();
            await cluster.SettledAsync(end);
        }

        await CheckAsync("start");
    }

    private async Task RestartAsync(RealHost host, string[] program)
    {
        if (_random.Chance(0.5))
        {
            host.Kill();
        }
        else
        {
            await host.TerminateAsync(end);
        }

        File.Delete($"{host.Data}.compared");
        host.Program = program;
        cluster.Start(host);
        await CheckAsync($"restart of host {host.Number} with {(program == old ? "the older build" : "this build")}");
        if (ProgressOf(host).Loaded == 0)
        {
            throw new ProcessFailure($"host {host.Number} has loaded no snapshot");
        }
    }

    private async Task CheckAsync(string what)
    {
        await cluster.SettledAsync(end);
        _commands = Math.Max(_commands, cluster.Hosts.Max(static host => ProgressOf(host).Commands)) + CommandsPerStep;
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(s_interval, end))
        {
            cluster.Hosts.ForEach(static host => host.RequireAlive());
            var replicas = await ReplicasAsync();
            if (
                replicas.FirstOrDefault(static one =>
                    one.Condition is ConditionKind.MachineDiverged or ConditionKind.MachineStopped or ConditionKind.MachineSnapshotInvalid
                ) is
                { } broken
            )
            {
                throw new ProcessFailure($"after the {what}, a replica has {broken.Condition}: {broken.Trouble}");
            }

            var progress = cluster.Hosts.ConvertAll(ProgressOf);
            if (
                replicas.Count(static one => one.Trouble.Length == 0) == 3
                && progress.TrueForAll(one => one.Commands >= _commands && one.Receipts > 0)
            )
            {
                var leader = Array.FindIndex(await cluster.SettledAsync(end), view =>
                    replicas.Any(one => one.IsLeader && one.Node == view.Node)
                );
                var builds = cluster.Hosts.Select((host, i) => $"{(host.Program == old ? "old" : "new")}{(i == leader ? " leader" : "")}");
                Console.WriteLine($"{what}: {string.Join(", ", builds)} agree on {progress.Min(static one => one.Commands)} commands");
                return;
            }

            if (clock.Elapsed > s_patience)
            {
                throw new ProcessFailure(
                    $"after the {what}, the copies have compared {string.Join(", ", progress)}: {string.Join("; ", replicas)}"
                );
            }
        }
    }

    /// <summary>Returns none while the cluster does not answer.</summary>
    private async Task<IReadOnlyList<MachineReplicaInfo>> ReplicasAsync()
    {
        try
        {
            await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, end);
            return (await client.Session.Machines.ListAsync(end)).SingleOrDefault()?.Replicas ?? [];
        }
        catch (WetwareException)
        {
            return [];
        }
    }
}
