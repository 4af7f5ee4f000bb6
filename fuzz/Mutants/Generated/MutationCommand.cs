using System.CommandLine;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Measures the simulator and the tests with a sample of generated mutants.</summary>
internal sealed class MutationCommand : Command
{
    private const int UnfinishedExitCode = 3;

    private readonly Option<ulong> _seed = new("--seed") { Description = "Chooses the sample.", DefaultValueFactory = _ => 1 };
    private readonly CountOption _count = new("--count", 300, "The number of mutants that compile.", min: 1);
    private readonly CountOption _seeds = new("--seeds", 100, "The most seeds for each mutant.");
    private readonly CountOption _safeSeeds = new("--safe-seeds", 20, "Deprecated: each mutant runs all seeds.") { Hidden = true };
    private readonly CountOption _steps = new("--steps", 10_000, "The events of each seed.", min: 1);
    private readonly MinutesOption _minutes = new(100) { Description = "Stops after this time, with exit code 3." };
    private readonly Option<bool> _alone = new("--simulator-only") { Description = "Does not run the tests on the survivors." };
    private readonly Option<bool> _storage = new("--storage")
    {
        Description = "Samples Raft/Log, Queue and Node/Runtime/Consensus, and runs the trials and drills on the survivors too.",
    };
    private readonly Option<bool> _driver = new("--driver") { Description = "Samples only Raft/Driver." };
    private readonly Option<bool> _unreached = new("--unreached") { Description = "Only lists all mutants that no seed reaches." };
    private readonly Option<bool> _resume = new("--resume")
    {
        Description = "Keeps the kills of the last run, and skips what the same build has passed.",
    };

    public MutationCommand()
        : base("generated", "A sample of mechanical changes of Raft, the queues and the log writer, for the simulator and the tests.")
    {
        Array.ForEach<Option>(
            [_seed, _count, _seeds, _safeSeeds, _steps, _minutes, _alone, _storage, _driver, _unreached, _resume],
            Options.Add
        );
        SetAction(parsed =>
        {
            try
            {
                return parsed.GetValue(_unreached) ? ListUnreached(parsed) : Run(parsed);
            }
            catch (MutantException failure)
            {
                Console.Error.WriteLine("fuzz mutants: " + failure.Message);
                return 2;
            }
        });
    }

    private static string Folder(string name) =>
        Directory.CreateDirectory(Path.Combine(Sources.Root(), "artifacts", "mutants", name)).FullName;

    private int ListUnreached(ParseResult parsed)
    {
        foreach (var (scope, _) in MutationScope.Simulated)
        {
            ListUnreached(parsed, scope);
        }

        return 0;
    }

    private void ListUnreached(ParseResult parsed, MutationScope scope)
    {
        var schemata = Schemata.Build(scope, seed: 0, count: null, Folder("all"));
        using var process = new TrialProcess(schemata.Image, parsed.GetValue(_steps));
        var runs = Enumerable.Range(1, parsed.GetValue(_seeds)).Select(seed => process.Measure($"seed {seed}")).ToList();
        var unreached = schemata.Mutants.Where((_, number) => !runs.Exists(run => run.Reaches(number))).ToList();
        foreach (var mutant in unreached.OrderBy(static one => one.File, StringComparer.Ordinal).ThenBy(static one => one.Node.SpanStart))
        {
            Console.WriteLine(mutant);
        }

        Console.WriteLine(
            $"{runs.Count} seeds reach {schemata.Mutants.Length - unreached.Count} of {schemata.Mutants.Length} mutants of {scope.Project}"
        );
    }

    private int Run(ParseResult parsed)
    {
        var (clock, seed) = (System.Diagnostics.Stopwatch.StartNew(), parsed.GetValue(_seed));
        var isStorage = parsed.GetValue(_storage);
        var (scopes, prefix) =
            isStorage ? (MutationScope.Storage, "storage-")
            : parsed.GetValue(_driver) ? (MutationScope.Driver, "driver-")
            : (MutationScope.Simulated, "");
        var folder = Folder($"{prefix}{seed}");
        var journal = new Journal(Path.Combine(folder, "journal.tsv"), parsed.GetValue(_resume));
        List<(MutationScope Scope, Schemata Sample, Fate[] Fates)> parts = [];
        var isUnfinished = false;
        foreach (var (scope, share) in scopes)
        {
            var schemata = Schemata.Build(scope, seed, Math.Max(1, (int)Math.Round(parsed.GetValue(_count) * share)), folder);
            var tests =
                parsed.GetValue(_alone) || scope.Tests is null
                    ? null
                    : new LibraryTests(
                        new MutantContext(scope.Assembly, File.ReadAllBytes(schemata.Image)),
                        scope.Tests,
                        scope.TestNamespace
                    );
            var time = TimeSpan.FromMinutes(parsed.GetValue(_minutes)) - clock.Elapsed;
            using var run = new MutationRun(schemata, journal, parsed.GetValue(_steps), time);
            run.Simulate(parsed.GetValue(_seeds));
            if (tests is not null)
            {
                run.Test(tests);
            }

            parts.Add((scope, schemata, run.Fates));
            isUnfinished |= run.IsUnfinished;
        }

        if (isStorage && !isUnfinished && !parsed.GetValue(_alone))
        {
            var time = TimeSpan.FromMinutes(parsed.GetValue(_minutes)) - clock.Elapsed;
            isUnfinished = !DrillRun.RunAsync(parts, journal, time).GetAwaiter().GetResult();
        }

        using var report = new StringWriter();
        MutationReport.Write(report, parts.ConvertAll(part => (part.Scope, part.Sample.Population, Fate.Of(part.Sample, journal))));
        report.Write(isUnfinished ? "UNFINISHED: continue with --resume\n" : "");
        File.WriteAllText(Path.Combine(folder, "report.txt"), report.ToString());
        Console.Write(report);
        return isUnfinished ? UnfinishedExitCode : 0;
    }
}
