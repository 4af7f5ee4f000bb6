using System.CommandLine;
using Microsoft.Extensions.Logging;
using Wetware.Fuzz.EndToEnd.Drills;
using Wetware.Fuzz.EndToEnd.Trials;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Runs;
using Wetware.Tooling;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>Runs a scenario in the cluster simulator.</summary>
internal static class ClusterFuzz
{
    public static Command Command() =>
        Command("cluster", "Real nodes, clients and web hosts under one seed, with all faults and operator steps.", DefaultMix.RunAsync);

    public static Command Detached() =>
        Command("detached", "Detached programs on real nodes under one seed, with all faults.", DetachedScenario.RunAsync);

    private static Command Command(string name, string description, Func<SimulatedCluster, Task> scenario)
    {
        var seed = new SeedOption();
        var runs = new CountOption("--runs", 200, "The number of seeds.", min: 1);
        var shrinks = new CountOption("--shrinks", ClusterSimulatorOptions.Default.ShrinksMax, "The most runs for shrinking a failure.");
        var faults = new Option<SimulatedFaults[]>("--faults")
        {
            Description = "Only these, on three nodes. [default: a mix that the seed draws]",
            AllowMultipleArgumentsPerToken = true,
        };
        var drills = new Option<string[]>("--drills")
        {
            Description = "Only these drills, or without names all, in turn. An unknown name lists them.",
            HelpName = "name",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        drills.AcceptOnlyFromAmong(DefaultMix.AllDrillNames);
        var trials = new Option<string[]>("--trials")
        {
            Description = "Only these trials, or without names all, in turn. An unknown name lists them.",
            HelpName = "name",
            Arity = ArgumentArity.ZeroOrMore,
            AllowMultipleArgumentsPerToken = true,
        };
        trials.AcceptOnlyFromAmong(TrialList.Names);
        var rounds = new CountOption("--rounds", 0, "Instead of --runs: how often each of the chosen drills and trials runs.", min: 0);
        var remedies = new Option<bool>("--remedies") { Description = "Only the drills that follow the remedy of a condition, in turn." };
        var replay = new Option<string>("--replay") { Description = "Repeats the run of a report." };
        var level = new Option<LogLevel>("--log")
        {
            Description = "The level of the log.",
            DefaultValueFactory = static _ => LogLevel.Information,
        };
        var survey = new Option<bool>("--keep-going") { Description = "Continues after a failure, without shrinking it." };
        var compare = new Option<bool>("--compare")
        {
            Description = "Runs the seeds again, backwards and in other processes, and compares the schedules.",
        };
        var coverage = new Option<bool>("--coverage")
        {
            Description = "Reports the lines that the seeds reach, and continues after a failure.",
        };
        var command = new Command(name, description) { seed, runs, shrinks, faults, replay, level, survey, compare };
        if (scenario == DefaultMix.RunAsync)
        {
            command.Add(drills);
            command.Add(trials);
            command.Add(rounds);
            command.Add(remedies);
            command.Add(coverage);
        }

        command.SetAction(
            (parsed, stop) =>
            {
                var named = parsed.GetResult(trials) is { Tokens.Count: 0 } ? TrialList.Names : parsed.GetValue(trials);
                var advised = parsed.GetValue(remedies) ? RemedyTable.Rows.Select(static row => row.Drill).Distinct() : [];
                var drilled = parsed.GetResult(drills) is { Tokens.Count: 0 } ? DefaultMix.DrillNames : parsed.GetValue(drills);
                string[] chosen = [.. drilled ?? [], .. advised, .. named ?? []];
                var seeds = parsed.GetValue(rounds) * (chosen.Length > 0 ? chosen.Length : DefaultMix.SeedsForAllDrills);
                var options = ClusterScenario.Options with
                {
                    Seed = seed.Of(parsed),
                    Runs = seeds > 0 ? seeds : parsed.GetValue(runs),
                    StepsMax = ClusterScenario.Options.StepsMax * ((drilled ?? []).Except(DefaultMix.DrillNames).Any() ? 10 : 1),
                    ShrinksMax = parsed.GetValue(shrinks),
                    Replay = parsed.GetValue(replay) ?? Environment.GetEnvironmentVariable("WW_REPLAY"),
                    LogLevel = parsed.GetValue(level),
                    Argument = chosen.Length > 0 ? string.Join(',', chosen) : string.Join(',', parsed.GetValue(faults) ?? []),
                    OnRun = run => Print(run, chosen.Length > 0 ? $", {DefaultMix.InTurn(chosen, run.Seed)}" : ""),
                };
                var start = string.IsNullOrEmpty(options.Replay)
                    ? $"--seed {options.Seed} --runs {options.Runs}"
                    : $"--replay {options.Replay}";
                Console.WriteLine($"fuzz {name} {start}");
                return parsed.GetValue(coverage)
                    ? MeasureAsync(options, stop)
                    : RunAsync(scenario, options, parsed.GetValue(survey), parsed.GetValue(compare), stop);
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(
        Func<SimulatedCluster, Task> scenario,
        ClusterSimulatorOptions options,
        bool keepsGoing,
        bool compares,
        CancellationToken stop
    )
    {
        try
        {
            var passed = keepsGoing
                ? await SurveyAsync(scenario, options, SeedsOf(options), null, stop)
                : await ClusterSimulator.RunAsync(scenario, options, stop);
            var again = compares
                ? await SurveyAsync(scenario, options, passed.Select(static run => run.Seed).Reverse(), null, stop)
                : passed;

            // Ignore each run's list of unchecked behaviour (its gaps). ClusterSimulator adds the static fields that it has not reset to
            // that list, and SurveyAsync does not, so the lists of equal runs can differ.
            var different = passed.Select(WithoutGaps).Except(again.Select(WithoutGaps)).ToList();
            different.ForEach(static run => Console.WriteLine($"FAILED: seed {run.Seed} had another schedule in the second process"));
            Console.WriteLine($"{passed.Count} runs passed, with {passed.Sum(static run => run.Elapsed.TotalMinutes):F0} virtual minutes");
            return different.Count > 0 || (keepsGoing && passed.Count < options.Runs) ? 1 : 0;
        }
        catch (Exception failure) when (failure is SimulationException or PlatformNotSupportedException or FormatException)
        {
            Console.WriteLine($"FAILED: {failure.Message}");
            return 1;
        }
    }

    private static async Task<int> MeasureAsync(ClusterSimulatorOptions options, CancellationToken stop)
    {
        var coverage = new LineCoverage();
        var passed = await SurveyAsync(LineCoverage.RunAsync, options, SeedsOf(options), coverage, stop);
        coverage.Print();
        return passed.Count < options.Runs ? 1 : 0;
    }

    private static ClusterRun WithoutGaps(ClusterRun run) => run with { Unchecked = [] };

    private static IEnumerable<ulong> SeedsOf(ClusterSimulatorOptions options) =>
        Enumerable.Range(0, options.Runs).Select(number => options.Seed!.Value + (ulong)number);

    /// <summary>Runs every seed, even after a failure, and returns the runs that have passed.</summary>
    private static async Task<IReadOnlyList<ClusterRun>> SurveyAsync(
        Func<SimulatedCluster, Task> scenario,
        ClusterSimulatorOptions options,
        IEnumerable<ulong> seeds,
        LineCoverage? coverage,
        CancellationToken stop
    )
    {
        using var campaign = new ClusterCampaign(scenario, options, coverage?.Images ?? [], stop);
        var passed = new List<ClusterRun>();
        foreach (var plan in seeds.Select(static seed => new RunPlan(seed)))
        {
            var result = await campaign.RunAsync(plan);
            if (result.Problem is null)
            {
                coverage?.Add(result.Output);
                passed.Add(result.Run);
                options.OnRun?.Invoke(result.Run);
            }
            else
            {
                Console.WriteLine(
                    $"FAILED: seed {plan}: {result.Text}\n{string.Join('\n', new FailedRun(plan, result).Save(options.ReportFolder))}"
                );
            }
        }

        return passed;
    }

    private static void Print(ClusterRun run, string suffix) =>
        Console.WriteLine(
            $"seed {run.Seed}: schedule {run.Schedule:x16}, {run.Steps} steps, {run.Elapsed.TotalSeconds:F0} virtual seconds{suffix}"
        );
}
