using System.CommandLine;
using System.Globalization;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Measures the simulator and the tests of Raft with a sample of generated mutants.</summary>
internal sealed class MutationRun(Schemata schemata, Journal journal, Dictionary<string, Label> labels)
{
    private const double KilledShareMin = 0.95;
    private const double SafetyShareMin = 0.90;

    /// <summary>The seeds for a mutant that is labelled as safe: one round of the mix, which could refute the label.</summary>
    private const int SeedsForSafe = 20;

    private const string BySimulator = "simulator";
    private const string ByTests = "tests";

    public static Command Command()
    {
        var seed = new Option<ulong>("--seed") { Description = "Chooses the sample.", DefaultValueFactory = _ => 1 };
        var count = new CountOption("--count", 300, "The number of mutants that compile.", min: 1);
        var seeds = new CountOption("--seeds", 100, "The most seeds for each mutant.");
        var steps = new CountOption("--steps", 20_000, "The events of each seed.", min: 1);
        var alone = new Option<bool>("--simulator-only") { Description = "Does not run the tests of Raft on the survivors." };
        var resume = new Option<bool>("--resume")
        {
            Description = "Keeps the kills of the last run, and skips what the same build has passed.",
        };
        var command = new Command("generated", "A sample of mechanical changes of Raft, for the simulator and the tests.")
        {
            seed,
            count,
            seeds,
            steps,
            alone,
            resume,
        };
        command.SetAction(parsed =>
        {
            try
            {
                var folder = Directory
                    .CreateDirectory(Path.Combine(Sources.Root(), "artifacts", "mutants", $"{parsed.GetValue(seed)}"))
                    .FullName;
                var schemata = Schemata.Build(parsed.GetValue(seed), parsed.GetValue(count));
                var tests = parsed.GetValue(alone) ? null : new RaftTests(Path.Combine(folder, "tests"), schemata.Image);
                var run = new MutationRun(schemata, new(Path.Combine(folder, "journal.tsv"), parsed.GetValue(resume)), Label.ReadAll());
                File.WriteAllLines(Path.Combine(folder, "sample.txt"), schemata.Mutants.Select(static mutant => $"{mutant}"));
                run.Simulate(folder, parsed.GetValue(seeds), parsed.GetValue(steps));
                if (tests is not null)
                {
                    run.Test(tests);
                }

                return run.Report(hasTested: tests is not null) ? 0 : 1;
            }
            catch (MutantException failure)
            {
                Console.Error.WriteLine("fuzz mutants: " + failure.Message);
                return 2;
            }
        });
        return command;
    }

    private static bool Print(string what, int killed, int missed, double shareMin = 0)
    {
        var share = killed + missed == 0 ? 1 : (double)killed / (killed + missed);
        var goal = shareMin > 0 ? string.Create(CultureInfo.InvariantCulture, $" (at least {shareMin:0%})") : "";
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what}: {killed} of {killed + missed}, {share:0.0%}{goal}"));
        return share >= shareMin;
    }

    private Fate FateOf(Mutation mutant) =>
        new(mutant, journal.Find(mutant, BySimulator), journal.Find(mutant, ByTests), labels.GetValueOrDefault(mutant.Id));

    /// <summary>Each seed runs all mutants that are left, so most of them cost one run.</summary>
    private void Simulate(string folder, int seeds, int steps)
    {
        var image = Path.Combine(folder, Schemata.Assembly + ".dll");
        File.WriteAllBytes(image, schemata.Image);
        using var simulator = new SimulatorProcess(image, steps);
        var passed = $"passed {steps} {typeof(Testing.Simulator).Module.ModuleVersionId} {typeof(Raft.Worlds).Module.ModuleVersionId}";
        for (var seed = 1UL; seed <= (ulong)seeds; seed++)
        {
            byte[]? reached = null;
            foreach (var (number, mutant) in schemata.Mutants.Index())
            {
                var fate = FateOf(mutant);
                var isDone = ulong.Parse(journal.Find(mutant, passed) ?? "0", CultureInfo.InvariantCulture) >= seed;
                if (!isDone && fate.Simulator is null && (seed <= SeedsForSafe || fate.Label is not { IsSafe: true }))
                {
                    reached ??= simulator.Reach(seed);
                    var failure = reached[number] == 0 ? null : simulator.Kill(number, seed);
                    journal.Add(mutant, failure is null ? passed : BySimulator, failure ?? $"{seed}");
                }
            }

            Console.Error.WriteLine($"seed {seed}: {schemata.Mutants.Count(mutant => FateOf(mutant).Simulator is null)} mutants are left");
        }
    }

    private void Test(RaftTests tests)
    {
        foreach (var (number, mutant) in schemata.Mutants.Index())
        {
            if (FateOf(mutant) is { IsKilled: false, Label: not { IsEquivalent: true } } && journal.Find(mutant, tests.Build) is null)
            {
                var failure = tests.Kill(number);
                journal.Add(mutant, failure is null ? tests.Build : ByTests, failure ?? "passed");
            }
        }
    }

    /// <summary>A survivor without a label counts as one that changes behaviour and breaks safety.</summary>
    private bool Report(bool hasTested)
    {
        Fate[] fates =
        [
            .. schemata
                .Mutants.OrderBy(static mutant => mutant.File, StringComparer.Ordinal)
                .ThenBy(static mutant => mutant.Node.SpanStart)
                .Select(FateOf),
        ];
        Array.ForEach(fates, static fate => Console.WriteLine($"{fate.Mutant}\n    {fate}"));
        Console.WriteLine($"{fates.Length} mutants of {schemata.Population} mutations; the labels of survivors are model-labelled");
        var missed = fates.Count(static fate => fate is { Simulator: null, Label: not { IsSafe: true } });
        var isEnough = Print(
            "the simulator, of those that break safety",
            fates.Count(static fate => fate.BreaksSafety),
            missed,
            SafetyShareMin
        );
        _ = Print("the same without assertions and crashes", fates.Count(static fate => fate.IsFoundByOracle), missed);
        if (hasTested)
        {
            var changing = fates.Count(static fate => fate is { IsKilled: false, Label: not { IsEquivalent: true } });
            isEnough &= Print(
                "with the tests, of those that change behaviour",
                fates.Count(static fate => fate.IsKilled),
                changing,
                KilledShareMin
            );
        }

        return isEnough;
    }
}
