using System.CommandLine;
using System.Globalization;
using System.Reflection;
using Wetware.Fuzz.EndToEnd;
using Wetware.Fuzz.EndToEnd.Trials;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Runs;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Measures <c>fuzz cluster</c> on generated mutants of the control plane and the client's retries.</summary>
internal static class ControlMutants
{
    private const double ScoreMin = 0.8;

    /// <summary>The number of seeds per trial when a sample of the mutants is run.</summary>
    private const int TrialSeeds = 8;

    /// <summary>
    /// The number of seeds per trial when all mutants are run. A mutant that survives <c>GapRunsMax</c> runs counts as a test gap.
    /// </summary>
    private const int GapSeeds = 3;
    private const int GapRunsMax = 4;

    private static readonly (MutationScope Scope, double Share)[] s_scopes =
    [
        (MutationScope.ControlPlane, 0.8),
        (MutationScope.ClientRetries, 0.2),
    ];

    /// <summary>The assemblies that can have mutants, in the order in which those are numbered.</summary>
    public static string[] Assemblies { get; } = ["Wetware.Runtime", "Wetware.Client", "Wetware.Raft", "Wetware.Queue"];

    public static Command Command()
    {
        var seed = new SeedOption();
        var count = new CountOption("--count", 100, "The size of the sample.", min: 5);
        var drills = new CountOption("--drills", 200, "The seeds with drills that a mutant must pass to survive.");
        var web = new CountOption("--web", 100, "The same for seeds with web hosts, which take longer.");
        web.Aliases.Add("--seeds");
        var gaps = new Option<string[]>("--gaps")
        {
            Description = "Runs only the trials, against all mutants, or those whose file or id contains one of these texts.",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        var command = new Command("control", "Generated mutants of the control plane and of retries, against 'fuzz cluster'.")
        {
            seed,
            count,
            drills,
            web,
            gaps,
            new Option<int>("--tries") { Description = "Deprecated: each mutant runs all seeds.", Hidden = true },
        };
        command.SetAction(
            (parsed, stop) =>
                parsed.GetResult(gaps) is not null
                    ? FindGapsAsync(parsed.GetValue(gaps) ?? [], stop)
                    : RunAsync(seed.Of(parsed), parsed.GetValue(count), parsed.GetValue(drills), parsed.GetValue(web), stop)
        );
        return command;
    }

    /// <summary>Compiles a sample of <c>count</c> mutants, or all mutants if it is null.</summary>
    private static (List<Mutation> Mutants, string[] Images) Build(ulong sample, int? count)
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "planted", "control")).FullName;
        var mutants = new List<Mutation>();
        var images = Array.ConvertAll(s_scopes, part =>
        {
            var schemata = Schemata.Build(part.Scope, sample, count is { } all ? (int)Math.Round(all * part.Share) : null, folder);
            mutants.AddRange(schemata.Mutants);
            return new FileInfo(schemata.Image).CopyTo(Path.Combine(folder, $"{part.Scope.Assembly}.dll"), overwrite: true).FullName;
        });
        return (mutants, images);
    }

    private static async Task<int> FindGapsAsync(string[] texts, CancellationToken stop)
    {
        var (mutants, images) = Build(sample: 0, count: null);
        using var campaign = new ClusterCampaign(RunMutatedAsync, TrialList.Options, images, stop);
        var hunt = new ControlHunt(campaign, mutants)
        {
            Includes = one => texts.Length == 0 || texts.Any(text => $"{one.Id} {one.File}".Contains(text, StringComparison.Ordinal)),
        };
        await hunt.TryTrialsAsync(GapSeeds, GapRunsMax);
        Report(mutants, hunt);
        return hunt.Faults > 0 ? 1 : 0;
    }

    private static async Task<int> RunAsync(ulong sample, int count, int drills, int web, CancellationToken stop)
    {
        Console.WriteLine($"fuzz mutants control --seed {sample} --count {count} --drills {drills} --web {web}");
        var (mutants, images) = Build(sample, count);
        using var campaign = new ClusterCampaign(RunMutatedAsync, ClusterScenario.Options, images, stop);
        var hunt = new ControlHunt(campaign, mutants);
        await hunt.TryTrialsAsync(TrialSeeds, runsMax: 3 * TrialSeeds);
        var seeds = Enumerable.InfiniteSequence(1UL, 1UL);
        foreach (
            var seed in seeds.Where(DefaultMix.IsDrill).Take(drills).Concat(seeds.Where(static one => !DefaultMix.IsDrill(one)).Take(web))
        )
        {
            Console.Error.WriteLine($"trying seed {seed}, after {hunt.Killed.Count} kills");
            await hunt.TryAsync(seed);
        }

        return Report(mutants, hunt) < ScoreMin || hunt.Faults > 0 ? 1 : 0;
    }

    /// <summary>Lists the survivors, and returns the score.</summary>
    private static double Report(List<Mutation> mutants, ControlHunt hunt)
    {
        foreach (
            var number in hunt.Alive()
                .OrderBy(number => mutants[number].File, StringComparer.Ordinal)
                .ThenBy(number => mutants[number].Node.SpanStart)
        )
        {
            var mutant = mutants[number];
            Console.WriteLine($"{(hunt.Reached.Contains(number) ? "survived" : "not reached"), -11} {mutant}");
        }

        var total = mutants.Count(hunt.Includes);
        Console.WriteLine($"killed {hunt.Killed.Count} of {total}");
        return (double)hunt.Killed.Count / total;
    }

    /// <summary>
    /// Runs in the simulator's worker process. The argument has a trial or nothing, a colon, and the numbers of the active mutants. The
    /// output has a digit for each mutant that says if it was reached.
    /// </summary>
    public static async Task RunMutatedAsync(SimulatedCluster cluster)
    {
        var parts = cluster.Argument.Split(':');
        var numbers = Array.ConvertAll(parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries), static text =>
            int.Parse(text, CultureInfo.InvariantCulture)
        );
        var reached = new List<byte[]>();
        foreach (var switches in Assemblies.Select(static name => Assembly.Load(name).GetType("MutantSwitch")).OfType<Type>())
        {
            reached.Add((byte[])switches.GetMethod("Activate")!.Invoke(null, [numbers])!);
            numbers = Array.ConvertAll(numbers, number => number - reached[^1].Length);
        }

        await DefaultMix.RunOnlyAsync(cluster, only: parts[0]);
        cluster.Output = string.Concat(reached.SelectMany(static flags => flags));
    }
}
