using System.CommandLine;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Tooling;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// A cluster of an older build is upgraded and rolled back node by node while clients use it, and then finalized. The replicas of both
/// builds must have the same digests all along.
/// </summary>
internal sealed class RollingUpgrade(Cluster cluster, Gaps gaps, string[] old, ulong seed, CancellationToken end)
{
    /// <summary>How long every client may take to write after a step.</summary>
    private static readonly TimeSpan s_progress = TimeSpan.FromSeconds(30);

    private Prng _random = new(seed);
    private int _count;

    public static Command Command(Func<Cluster, string, Func<Task>, Task<int>> report)
    {
        var old = new Option<FileInfo>("--old") { Description = "The ww of the older build.", Required = true }.AcceptExistingOnly();
        var (seed, steps) = (
            new SeedOption(),
            new CountOption("--steps", 8, "Random upgrades and rollbacks before all are upgraded.", min: 0)
        );
        var groups = new CountOption("--groups", 1, "The number of groups.", min: 1);
        var command = new Command("upgrade", "Rolling upgrades and rollbacks between an older build and this one.")
        {
            old,
            seed,
            steps,
            groups,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (chosen, path) = (seed.Of(parsed), parsed.GetValue(old)!.FullName);
                var again = $"upgrade --old {path} --seed {chosen} --steps {parsed.GetValue(steps)} --groups {parsed.GetValue(groups)}";
                Console.WriteLine(again);
                var program = WwCommand.ProgramAt(path);
                // With frequent snapshots, each build loads snapshots that the other one wrote.
                using var cluster = new Cluster(["--snapshot-entries", "500"], hasSmallDisks: false, hasLan: false) { Program = program };
                return await report(cluster, again, () =>
                    new Load(cluster, new Prng(chosen)) { Groups = parsed.GetValue(groups) }.RunAsync(
                        hosts: 3,
                        (gaps, end) => new RollingUpgrade(cluster, gaps, program, chosen, end).RunAsync(parsed.GetValue(steps)),
                        stop
                    )
                );
            }
        );
        return command;
    }

    private async Task<int> RunAsync(int steps)
    {
        var level = (await cluster.SettledAsync(end))[0].Level;
        for (var step = 0; step < steps; step++)
        {
            var host = cluster.Hosts[(int)_random.Below((uint)cluster.Hosts.Count)];
            await RestartAsync(host, host.Program == old ? WwCommand.Program : old, level);
            var upgraded = cluster.Hosts.FindAll(one => one.Program != old);
            if (level < ClusterLevel.Max && upgraded.Count is 1 or 2 && await FinalizeAsync(upgraded[0]) is null)
            {
                throw new ProcessFailure("the upgrade was finalized while a member runs the older build");
            }
        }

        foreach (var host in cluster.Hosts.FindAll(one => one.Program == old))
        {
            await RestartAsync(host, WwCommand.Program, level);
        }

        gaps.Enter("finalize");
        if (await FinalizeAsync(cluster.Hosts[0]) is { } refusal)
        {
            throw new ProcessFailure($"ww upgrade finalize was refused: {refusal}");
        }

        await gaps.ProgressAsync(s_progress, end);
        await CheckAsync("the upgrade is finalized", ClusterLevel.Max);
        if (level < ClusterLevel.Max)
        {
            await RequireRefusedAsync(cluster.Hosts[^1]);
        }

        return _count;
    }

    private static Task<string?> FinalizeAsync(RealHost through) => WwCommand.RunAsync([through.Address], "upgrade", "finalize");

    private async Task RestartAsync(RealHost host, string[] program, int level)
    {
        var what = program == old ? "rollback" : "upgrade";
        gaps.Enter(what);
        if (_random.Chance(0.5))
        {
            host.Kill();
        }
        else
        {
            await host.TerminateAsync(end);
        }

        host.Program = program;
        cluster.Start(host);
        await CheckAsync($"{what} of host {host.Number}", level);
    }

    private async Task CheckAsync(string what, int level)
    {
        await cluster.SettledAsync(end);
        await gaps.ProgressAsync(s_progress, end);
        var views = await cluster.SettledAsync(end);
        if (Array.Find(views, view => view.Level != level || view.DigestState != DigestState.Agreed) is { } odd)
        {
            throw new ProcessFailure($"after the {what}, member {odd.Node} is at level {odd.Level}, and says: {odd.Note}");
        }

        _count++;
        Console.WriteLine($"{what}: level {level}, {cluster.Hosts.Count(one => one.Program == old)} old nodes, all clients write");
    }

    private async Task RequireRefusedAsync(RealHost host)
    {
        gaps.Enter("late rollback");
        host.Kill();
        host.Program = old;
        cluster.Start(host);
        if (!await host.EndsAsync(s_progress, end) || !host.LastWords().Contains("has format", StringComparison.Ordinal))
        {
            throw new ProcessFailure("the older build does not refuse the data folder of a finalized cluster");
        }

        host.Program = WwCommand.Program;
        cluster.Start(host);
        await CheckAsync($"refused rollback of host {host.Number}", ClusterLevel.Max);
    }
}
