using System.CommandLine;
using System.Globalization;
using System.Reflection;
using Wetware.Fuzz.EndToEnd;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Runs;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// Measures <c>fuzz cluster</c> on generated mutants of the control plane and the client's retries. Runs without a mutant show which
/// seeds reach which. A mutant changes behaviour if it changes the schedule of such a seed.
/// </summary>
internal static class ControlMutants
{
    private static readonly (MutationScope Scope, double Share)[] s_scopes =
    [
        (MutationScope.ControlPlane, 0.8),
        (MutationScope.ClientRetries, 0.2),
    ];

    public static Command Command()
    {
        var seed = new SeedOption();
        var count = new CountOption("--count", 100, "The size of the sample.", min: 5);
        var seeds = new CountOption("--seeds", 200, "The seeds that run without a mutant.", min: 1);
        var tries = new CountOption("--tries", 20, "The most seeds for each mutant, of those that reach it.", min: 1);
        var command = new Command("control", "Generated mutants of the control plane and of retries, against 'fuzz cluster'.")
        {
            seed,
            count,
            seeds,
            tries,
        };
        command.SetAction(
            (parsed, stop) => RunAsync(seed.Of(parsed), parsed.GetValue(count), parsed.GetValue(seeds), parsed.GetValue(tries), stop)
        );
        return command;
    }

    private static async Task RunAsync(ulong sample, int count, int seeds, int tries, CancellationToken stop)
    {
        Console.WriteLine($"fuzz mutants control --seed {sample} --count {count} --seeds {seeds} --tries {tries}");
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "planted", "control")).FullName;
        var mutants = new List<Mutation>();
        var images = Array.ConvertAll(s_scopes, part =>
        {
            var schemata = Schemata.Build(part.Scope, sample, (int)Math.Round(count * part.Share), folder);
            mutants.AddRange(schemata.Mutants);
            return new FileInfo(schemata.Image).CopyTo(Path.Combine(folder, $"{part.Scope.Assembly}.dll"), overwrite: true).FullName;
        });
        using var campaign = new ClusterCampaign(RunMutatedAsync, ClusterScenario.Options, images, stop);
        var baselines = new List<RunResult>();
        for (var seed = 1; seed <= seeds; seed++)
        {
            baselines.Add(await campaign.RunAsync(new((ulong)seed), "-1"));
        }

        Console.WriteLine($"{baselines.RemoveAll(static run => run.Problem is not null)} seeds fail without a mutant, and are left out");
        var ends = new List<End>();
        foreach (var (number, mutant) in mutants.Index())
        {
            ends.Add(await TryAsync(campaign, number, baselines.Where(run => run.Output[number] == '1').Take(tries)));
            Console.WriteLine($"{ends[^1], -10} {mutant}");
        }

        Console.WriteLine(string.Join(", ", ends.CountBy(static end => end).Select(static one => $"{one.Key}: {one.Value}")));
    }

    private static async Task<End> TryAsync(ClusterCampaign campaign, int number, IEnumerable<RunResult> baselines)
    {
        var end = End.NotReached;
        foreach (var baseline in baselines)
        {
            var result = await campaign.RunAsync(new(baseline.Run.Seed), $"{number}");
            if (result.Problem is not null)
            {
                return End.Killed;
            }

            end = end == End.Survived || result.Run != baseline.Run ? End.Survived : End.NoChange;
        }

        return end;
    }

    /// <summary>In the worker. The argument is the number of the mutant, and the output has a digit for each that says if it was reached.</summary>
    private static async Task RunMutatedAsync(SimulatedCluster cluster)
    {
        var number = int.Parse(cluster.Argument, CultureInfo.InvariantCulture);
        var reached = new List<byte[]>();
        foreach (var (scope, _) in s_scopes)
        {
            reached.Add((byte[])Assembly.Load(scope.Assembly).GetType("MutantSwitch")!.GetMethod("Activate")!.Invoke(null, [number])!);
            number -= reached[^1].Length;
        }

        await new ClusterScenario(cluster, Setup.Draw(cluster.Seed, faults: "")).RunAsync();
        cluster.Output = string.Concat(reached.SelectMany(static flags => flags));
    }

    private enum End
    {
        NotReached,
        NoChange,
        Survived,
        Killed,
    }
}
