using System.CommandLine;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Perfolizer.Horology;
using Wetware.Tooling;

namespace Wetware.Bench.Suites;

/// <summary>The BenchmarkDotNet suites: one class for each path with a guarantee, with its allocated bytes.</summary>
internal static class Suites
{
    private static readonly Type[] s_all =
    [
        typeof(FrameRoundTrip),
        typeof(RpcPing),
        typeof(RoutingTablePaths),
        typeof(RaftCore),
        typeof(NodeEnqueue),
        typeof(Queue.QueueBenchmarks),
    ];

    // Long enough for tiered compilation and for filling all pools, so that allocated bytes can fail the run. Do not quote its times.
    private static readonly Job s_smoke = Job
        .Default.WithWarmupCount(2)
        .WithIterationCount(1)
        .WithGcForce(false)
        .WithEvaluateOverhead(false)
        .WithIterationTime(TimeInterval.FromMilliseconds(100));

    public static Command Command()
    {
        var smoke = new SmokeOption();
        var filter = new Option<string>("--filter")
        {
            Description = "Which benchmarks, as a pattern of their full names.",
            DefaultValueFactory = _ => "*",
        };
        var command = new Command(
            "suites",
            "BenchmarkDotNet: frames, RPC ping, routing table, propose to commit, queue, each with its bytes."
        )
        {
            smoke,
            filter,
        };
        command.SetAction(parsed => Run(s_all, parsed.GetValue(smoke), parsed.GetValue(filter)!));
        return command;
    }

    /// <summary>Runs some suites, and returns the exit code.</summary>
    public static int Run(Type[] suites, bool isSmoke, string filter)
    {
        // Each benchmark has its own process and starts with a cold runtime, so that they do not affect each other.
        var job = isSmoke ? s_smoke.WithToolchain(InProcessEmitToolchain.Instance) : Job.ShortRun;
        var config = ManualConfig
            .Create(DefaultConfig.Instance)
            .WithArtifactsPath(Path.GetFullPath("BenchmarkDotNet.Artifacts"))
            .AddJob(job)
            .AddDiagnoser(MemoryDiagnoser.Default)
            .WithBuildTimeout(TimeSpan.FromMinutes(10))
            .AddLogicalGroupRules(BenchmarkLogicalGroupRule.ByCategory)
            .WithOptions(ConfigOptions.DisableOptimizationsValidator | ConfigOptions.JoinSummary);
        EnterProject();
        var summaries = isSmoke
            ? BenchmarkRunner.Run(suites, config)
            : [.. BenchmarkSwitcher.FromTypes(suites).Run(["--filter", filter], config)];
        var leaks = Leaks(summaries);
        if (leaks.Length > 0)
        {
            // The runtime itself allocates now and then, on a busy machine more. What the benchmark allocates it allocates again.
            var again = BenchmarkSwitcher.FromTypes(suites).Run(["--filter", .. leaks.Select(NameOf)], config);
            leaks = Leaks(again);
        }

        foreach (var report in leaks)
        {
            var bytes = report.GcStats.GetBytesAllocatedPerOperation(report.BenchmarkCase);
            Console.Error.WriteLine($"{NameOf(report)}: {bytes} B per operation, where none are allowed");
        }

        return leaks.Length > 0 || summaries.Any(Failed) ? 1 : 0;
    }

    private static BenchmarkReport[] Leaks(IEnumerable<Summary> summaries) =>
        [.. summaries.SelectMany(summary => summary.Reports).Where(Allocates)];

    private static string NameOf(BenchmarkReport report) => report.BenchmarkCase.Descriptor.GetFilterName();

    /// <summary>BenchmarkDotNet looks for the project, which it builds for each job, from the current directory.</summary>
    private static void EnterProject()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "bench.csproj")))
        {
            folder = folder.Parent;
        }

        Directory.SetCurrentDirectory(folder?.FullName ?? Directory.GetCurrentDirectory());
    }

    private static bool Failed(Summary summary) => summary.HasCriticalValidationErrors || summary.Reports.Any(report => !report.Success);

    private static bool Allocates(BenchmarkReport report) =>
        report.BenchmarkCase.Descriptor.WorkloadMethod.IsDefined(typeof(ZeroAllocationAttribute), inherit: false)
        && report.GcStats.GetBytesAllocatedPerOperation(report.BenchmarkCase) > 0;
}
