using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Fuzz.Raft;
using Wetware.Fuzz.Raft.Placed;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Plants bugs, one at a time, and runs simulated clusters with the changed code until one of them fails. All bugs must be found.
/// </summary>
internal static class MutantFuzz
{
    /// <summary>How many seeds are tried for a mutant by default. Each runs <c>Steps</c> events.</summary>
    private const int SeedsDefault = 400;

    private const ulong SeedDefault = 1;
    private const long Steps = 100_000;

    public static Command Command()
    {
        var names = new Argument<string[]>("name")
        {
            Description =
                "The bugs to plant: names from 'list', by default all; 'smoke' for three quick ones; "
                + "'leaders', 'membership', 'queues' or 'vats' for theirs.",
        };
        var seed = new Option<ulong>("--seed") { Description = "The first seed.", DefaultValueFactory = _ => SeedDefault };
        var seeds = new CountOption("--seeds", SeedsDefault, "The maximum number of seeds for each bug.");
        var table = new Option<bool>("--table") { Description = "Prints a table with the seed and the failure that found each bug." };
        var command = new Command("mutants", "Planted bugs, which the simulated clusters must find.") { names, seed, seeds, table };
        command.SetAction(parsed =>
            Run(parsed.GetValue(names)!, parsed.GetValue(seed), (ulong)parsed.GetValue(seeds), parsed.GetValue(table))
        );
        var check = new Command("check", "Checks that each planted bug still has its passage, and that 'generated' can load its tests.");
        check.SetAction(_ =>
            CheckPassages() | Generated.MutationScope.Storage.Select(static part => part.Scope.Tests).OfType<string>().Max(CheckTests)
        );
        command.Add(check);
        command.Add(new Generated.MutationCommand());
        command.Add(ClusterMutants.Command());
        command.Add(DurabilityMutants.Command());
        command.Add(Generated.ControlMutants.Command());
        command.Add(Generated.TrialServer.Command());
        return command;
    }

    /// <summary>Plants each bug of the <c>Catalogue</c> in turn, and returns the exit code.</summary>
    public static int RunAll() => Run([], SeedDefault, SeedsDefault, isTable: false);

    private static int Run(string[] names, ulong seed, ulong seeds, bool isTable)
    {
        try
        {
            return names.FirstOrDefault() switch
            {
                "list" => List(),
                "leaders" => LeaderMutants.Hunt(seed),
                "membership" => MembershipMutants.Hunt(seed),
                "queues" => QueueMutants.Hunt(seed),
                "vats" => VatMutants.Hunt(seed, seeds),
                "smoke" => Hunt(
                    Catalogue.All.Where(mutant => mutant.Name is "ack-before-sync" or "no-sync" or "retry-counts-twice"),
                    seed,
                    seeds,
                    isTable
                ),
                null => Hunt(Catalogue.All, seed, seeds, isTable),
                _ => Hunt(names.Select(Find), seed, seeds, isTable),
            };
        }
        catch (MutantException failure)
        {
            Console.Error.WriteLine("fuzz mutants: " + failure.Message);
            return 1;
        }
    }

    private static Mutant Find(string name) =>
        Array.Find(Catalogue.All, mutant => mutant.Name == name)
        ?? throw new MutantException($"there is no mutant '{name}'; try 'fuzz mutants list'");

    private static int CheckPassages()
    {
        Mutant[] all =
        [
            .. Catalogue.All,
            .. QueueMutants.All,
            .. ClusterMutants.All,
            .. DurabilityMutants.All,
            .. VatMutants.All,
            .. MembershipMutants.All,
            .. LeaderMutants.All,
            .. Schedules.ScheduleFuzz.Planted,
        ];
        var missing = 0;
        foreach (var mutant in all)
        {
            try
            {
                _ = mutant.Apply(Sources.Root());
            }
            catch (Exception failure) when (failure is MutantException or IOException)
            {
                Console.Error.WriteLine("fuzz mutants: " + failure.Message);
                missing++;
            }
        }

        Console.WriteLine($"{all.Length - missing} of {all.Length} passages found");
        return missing == 0 ? 0 : 1;
    }

    private static int CheckTests(string project)
    {
        if (!Generated.LibraryTests.IsBuilt(project))
        {
            Console.WriteLine($"the tests of {project} are not built, so they are unchecked");
            return 0;
        }

        try
        {
            var count = new Generated.LibraryTests(new("tests"), project).Names.Count();
            Console.WriteLine($"{count} tests of {project} loaded");
            return count > 0 ? 0 : 1;
        }
        catch (MutantException failure)
        {
            Console.Error.WriteLine("fuzz mutants: " + failure.Message);
            return 1;
        }
    }

    private static int List()
    {
        foreach (var mutant in Catalogue.All)
        {
            _ = mutant.Apply(Sources.Root());
            Console.WriteLine($"{mutant.Name, -34} {mutant.File}");
        }

        return 0;
    }

    private static int Hunt(IEnumerable<Mutant> mutants, ulong seed, ulong seeds, bool isTable)
    {
        Array.ForEach(Catalogue.All, mutant => mutant.Apply(Sources.Root()));
        var survivors = 0;
        foreach (var mutant in mutants)
        {
            var clock = Stopwatch.StartNew();
            var found = Hunt(mutant, seed, seeds);
            survivors += found is null ? 1 : 0;
            Console.WriteLine(isTable ? Row(mutant, found) : Line(mutant, found, seeds, clock.Elapsed));
        }

        return survivors == 0 ? 0 : 1;
    }

    private static (ulong Seed, long Events, string Reason)? Hunt(Mutant mutant, ulong seed, ulong seeds)
    {
        var context = new MutantContext("Wetware." + mutant.Project, MutantCompiler.Compile(mutant));
        var copy = context.LoadFromAssemblyName(typeof(RaftHunt).Assembly.GetName());
        var found = mutant.IsPlaced
            ? copy.GetType(typeof(PlacedWorld).FullName!)!.GetMethod(nameof(PlacedWorld.Hunt))!.Invoke(null, [seed, seeds, Steps])
            : copy.GetType(typeof(RaftHunt).FullName!)!
                .GetMethod(nameof(RaftHunt.Run))!
                .Invoke(null, [(int)mutant.World, seed, seeds, Steps]);
        return ((ulong, long, string)?)found;
    }

    private static string Line(Mutant mutant, (ulong Seed, long Events, string Reason)? found, ulong seeds, TimeSpan took)
    {
        var outcome = found is var (seed, events, reason) ? $"seed {seed}, {events} events: {reason}" : $"SURVIVED {seeds} seeds";
        return string.Create(CultureInfo.InvariantCulture, $"{mutant.Name, -34} {outcome} ({took.TotalSeconds:0.0} s)");
    }

    private static string Row(Mutant mutant, (ulong Seed, long Events, string Reason)? found)
    {
        var outcome = found is var (seed, events, reason)
            ? string.Create(CultureInfo.InvariantCulture, $"{seed} | {events:#,0} | {reason.Replace("|", "\\|", StringComparison.Ordinal)}")
            : "SURVIVED | |";
        return $"| {mutant.Name} | {mutant.File} | {(mutant.IsPlaced ? "Groups" : mutant.World)} | {outcome} |";
    }
}
