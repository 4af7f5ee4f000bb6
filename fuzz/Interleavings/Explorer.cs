using System.Diagnostics;
using System.Globalization;
using Microsoft.Coyote;
using Microsoft.Coyote.SystematicTesting;
using Wetware.Rpc;

namespace Wetware.Fuzz.Interleavings;

/// <summary>Runs a scenario under Coyote, which chooses at each lock, await and task the thread that continues.</summary>
internal static class Explorer
{
    /// <summary>Steps of the longest schedule. It is many times that of a usual one, and ends those that go in a circle.</summary>
    private const uint StepsMax = 5_000;

    /// <summary>Tries schedules until one fails, or the time is over.</summary>
    /// <returns>Whether none failed.</returns>
    public static bool Explore(string scenario, int seconds, uint seed)
    {
        var configuration = Configuration().WithTestingTimeout(seconds).WithTestingIterations(uint.MaxValue).WithRandomGeneratorSeed(seed);
        var clock = Stopwatch.StartNew();
        using var engine = Run(scenario, configuration);
        var report = engine.TestReport;
        var schedules = report.NumOfExploredFairPaths + report.NumOfExploredUnfairPaths;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{scenario}: seed {seed}, {schedules} schedules of up to {report.MaxExploredFairSteps} steps "
                    + $"in {clock.Elapsed.TotalSeconds:0.0} s"
            )
        );
        if (report.NumOfFoundBugs == 0)
        {
            return IsControlled(report);
        }

        var trace = Path.Combine(Path.GetTempPath(), $"{scenario}-{seed}.trace");
        File.WriteAllText(trace, engine.ReproducibleTrace);
        Console.WriteLine($"FAILED: {string.Join('\n', report.BugReports)}");
        Console.WriteLine($"replay: dotnet run -c Release --project fuzz -- rpc interleavings --scenario {scenario} --replay {trace}");
        return false;
    }

    /// <summary>Runs the schedule of a trace, and prints its steps.</summary>
    /// <returns>The exit code: 1 if it fails again.</returns>
    public static int Replay(string scenario, string trace)
    {
        using var engine = Run(scenario, Configuration().WithReproducibleTrace(File.ReadAllText(trace)));
        Console.WriteLine(engine.ReadableTrace);
        Console.WriteLine(engine.TestReport.NumOfFoundBugs == 0 ? "ok" : $"FAILED: {string.Join('\n', engine.TestReport.BugReports)}");
        return engine.TestReport.NumOfFoundBugs == 0 ? 0 : 1;
    }

    private static Configuration Configuration() =>
        Microsoft.Coyote.Configuration.Create().WithTelemetryEnabled(false).WithMaxSchedulingSteps(StepsMax);

    private static TestingEngine Run(string scenario, Configuration configuration)
    {
        // Coyote prints the number of every schedule.
        var console = Console.Out;
        Console.SetOut(TextWriter.Null);

        // What exists once in a process is made in a first schedule, which does not count. So all later ones have the same steps.
        using (var first = Engine(scenario, Configuration().WithRandomGeneratorSeed(0)))
        {
            first.Run();
        }

        var engine = Engine(scenario, configuration);
        engine.Run();
        Console.SetOut(console);
        return engine;
    }

    private static TestingEngine Engine(string scenario, Configuration configuration) => TestingEngine.Create(configuration, () =>
        {
            ObjectPools.Empty();
            return Scenarios.All[scenario]();
        });

    /// <summary>What Coyote does not control makes its schedules differ from run to run.</summary>
    private static bool IsControlled(TestReport report)
    {
        // Coyote reports all of System.Threading that it does not rewrite. These three neither wait nor start work.
        var uncontrolled = report
            .UncontrolledInvocations.Except(
                from name in (string[])["Capture", "Restore", "SuppressFlow"]
                select $"{typeof(ExecutionContext)}.{name}"
            )
            .ToList();
        if (uncontrolled.Count == 0)
        {
            return true;
        }

        Console.WriteLine($"FAILED: not controlled: {string.Join(", ", uncontrolled)}");
        return false;
    }
}
