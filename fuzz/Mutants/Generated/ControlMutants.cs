using System.CommandLine;
using System.Globalization;
using System.Reflection;
using Wetware.Fuzz.EndToEnd;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Runs;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Measures <c>fuzz cluster</c> on generated mutants of the control plane and the client's retries.</summary>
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
        var drills = new CountOption("--drills", 200, "The seeds with drills that a mutant must pass to survive.");
        var web = new CountOption("--web", 100, "The same for seeds with web hosts, which take longer.");
        web.Aliases.Add("--seeds");
        var command = new Command("control", "Generated mutants of the control plane and of retries, against 'fuzz cluster'.")
        {
            seed,
            count,
            drills,
            web,
            new Option<int>("--tries") { Description = "Deprecated: each mutant runs all seeds.", Hidden = true },
        };
        command.SetAction(
            (parsed, stop) => RunAsync(seed.Of(parsed), parsed.GetValue(count), parsed.GetValue(drills), parsed.GetValue(web), stop)
        );
        return command;
    }

    private static async Task RunAsync(ulong sample, int count, int drills, int web, CancellationToken stop)
    {
        Console.WriteLine($"fuzz mutants control --seed {sample} --count {count} --drills {drills} --web {web}");
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "planted", "control")).FullName;
        var mutants = new List<Mutation>();
        var images = Array.ConvertAll(s_scopes, part =>
        {
            var schemata = Schemata.Build(part.Scope, sample, (int)Math.Round(count * part.Share), folder);
            mutants.AddRange(schemata.Mutants);
            return new FileInfo(schemata.Image).CopyTo(Path.Combine(folder, $"{part.Scope.Assembly}.dll"), overwrite: true).FullName;
        });
        using var campaign = new ClusterCampaign(RunMutatedAsync, ClusterScenario.Options, images, stop);
        var hunt = new ControlHunt(campaign, mutants);
        var seeds = Enumerable.InfiniteSequence(1UL, 1UL);
        foreach (
            var seed in seeds.Where(DefaultMix.IsDrill).Take(drills).Concat(seeds.Where(static one => !DefaultMix.IsDrill(one)).Take(web))
        )
        {
            Console.Error.WriteLine($"trying seed {seed}, after {hunt.Killed.Count} kills");
            await hunt.TryAsync(seed);
        }

        Report(mutants, hunt);
    }

    private static void Report(List<Mutation> mutants, ControlHunt hunt)
    {
        var labels = Label.ReadAll();
        var equivalent = 0;
        foreach (var (number, mutant) in mutants.Index().Where(one => !hunt.Killed.Contains(one.Index)))
        {
            var label = labels.GetValueOrDefault(mutant.Id);
            equivalent += label is { IsEquivalent: true } ? 1 : 0;
            Console.WriteLine($"{label?.Kind ?? (hunt.Reached.Contains(number) ? "survived" : "not reached"), -11} {mutant}");
        }

        Console.WriteLine($"killed {hunt.Killed.Count} of {mutants.Count - equivalent}; {equivalent} more are labelled as equivalent");
    }

    /// <summary>In the worker. The argument has the numbers of the active mutants, and the output a digit for each that says if it was reached.</summary>
    private static async Task RunMutatedAsync(SimulatedCluster cluster)
    {
        var numbers = Array.ConvertAll(cluster.Argument.Split(' ', StringSplitOptions.RemoveEmptyEntries), static text =>
            int.Parse(text, CultureInfo.InvariantCulture)
        );
        var reached = new List<byte[]>();
        foreach (var (scope, _) in s_scopes)
        {
            reached.Add((byte[])Assembly.Load(scope.Assembly).GetType("MutantSwitch")!.GetMethod("Activate")!.Invoke(null, [numbers])!);
            numbers = Array.ConvertAll(numbers, number => number - reached[^1].Length);
        }

        await DefaultMix.RunOnlyAsync(cluster, only: "");
        cluster.Output = string.Concat(reached.SelectMany(static flags => flags));
    }
}
