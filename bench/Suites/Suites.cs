using System.CommandLine;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Filters;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Perfolizer.Horology;
using Wetware.Tooling;

namespace Wetware.Bench.Suites;

/// <summary>The BenchmarkDotNet suites: one class for each hot path. They report times and allocated bytes.</summary>
internal static class Suites
{
    private const int AllocationRounds = 3;

    private static readonly Type[] s_all =
    [
        typeof(FrameRoundTrip),
        typeof(RpcPing),
        typeof(RoutingTablePaths),
        typeof(GossipFrame),
        typeof(RaftCore),
        typeof(LogAppend),
        typeof(NodeEnqueue),
        typeof(Queue.QueueBenchmarks),
    ];

    // Long enough for tiered compilation and for filling all pools, so that allocated bytes can fail the run. Do not quote its times.
    public static readonly Job SmokeJob = Job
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
        var allocations = new Option<bool>("--allocations") { Description = "Only checks the benchmarks that must not allocate." };
        var command = new Command(
            "suites",
            "BenchmarkDotNet: frames, RPC ping, routing table, propose to commit, queue, each with its bytes."
        )
        {
            smoke,
            filter,
            allocations,
        };
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction(parsed =>
        {
            var code = parsed.GetValue(allocations)
                ? 0
                : Run(s_all, parsed.GetValue(smoke), parsed.GetValue(filter)!, [.. parsed.UnmatchedTokens]);
            return code | CheckAllocations(parsed.GetValue(filter)!);
        });
        return command;
    }

    /// <summary>Runs some suites with further options of BenchmarkDotNet, and returns the exit code.</summary>
    public static int Run(Type[] suites, bool isSmoke, string filter, params string[] options)
    {
        // BenchmarkDotNet 0.15 cannot build a project for .NET 11, so all benchmarks share this process.
        var job = (isSmoke ? SmokeJob : Job.ShortRun).WithToolchain(InProcessEmitToolchain.Instance);
        var config = ManualConfig
            .Create(DefaultConfig.Instance)
            .WithArtifactsPath(Path.GetFullPath("BenchmarkDotNet.Artifacts"))
            .AddJob(job)
            .AddDiagnoser(MemoryDiagnoser.Default)
            .AddLogicalGroupRules(BenchmarkLogicalGroupRule.ByCategory)
            .WithOptions(ConfigOptions.DisableOptimizationsValidator | ConfigOptions.JoinSummary);
        var summaries = isSmoke
            ? BenchmarkRunner.Run(suites, config)
            : [.. BenchmarkSwitcher.FromTypes(suites).Run(["--filter", filter, .. options], config)];
        return summaries.Any(Failed) || (summaries.Length == 0 && !IsQuestion(options)) ? 1 : 0;
    }

    /// <summary>The runtime itself allocates now and then, so the median of several short rounds counts. Returns the exit code.</summary>
    private static int CheckAllocations(string filter)
    {
        using var artifacts = new Start.TemporaryFolder();
        var config = ManualConfig
            .CreateEmpty()
            .WithArtifactsPath(artifacts.Take())
            .AddLogger(NullLogger.Instance)
            // The rest of the process allocates about 3 KB in a round, so a round needs over 6,000 operations, also on a busy machine.
            .AddJob(SmokeJob.WithIterationTime(TimeInterval.FromMilliseconds(150)).WithToolchain(InProcessEmitToolchain.Instance))
            .AddDiagnoser(MemoryDiagnoser.Default)
            .AddFilter(new GlobFilter([filter]), new SimpleFilter(MustNotAllocate))
            .WithOptions(ConfigOptions.DisableOptimizationsValidator | ConfigOptions.DisableLogFile);
        var runs = s_all.Select(suite => BenchmarkConverter.TypeToBenchmarks(suite, config)).Where(run => run.BenchmarksCases.Length > 0);
        var summaries = Enumerable.Range(0, runs.Any() ? AllocationRounds : 0).SelectMany(_ => BenchmarkRunner.Run([.. runs])).ToArray();
        var isRight = !summaries.Any(Failed);
        foreach (var rounds in summaries.SelectMany(summary => summary.Reports).GroupBy(NameOf))
        {
            var bytes = rounds.Select(BytesOf).Order().ElementAt(AllocationRounds / 2);
            var totals = rounds.Select(static one => $"{one.GcStats.GetTotalAllocatedBytes(false)} B in {one.GcStats.TotalOperations}");
            Console.WriteLine($"{rounds.Key}: {bytes} B per operation in the median round; the limit is 0 ({string.Join(", ", totals)})");
            isRight &= bytes == 0;
        }

        return isRight ? 0 : 1;
    }

    private static string NameOf(BenchmarkReport report) =>
        report.BenchmarkCase.Descriptor.DisplayInfo + report.BenchmarkCase.Parameters.DisplayInfo;

    private static long? BytesOf(BenchmarkReport report) => report.GcStats.GetBytesAllocatedPerOperation(report.BenchmarkCase);

    /// <summary>Whether BenchmarkDotNet only answers these options. Otherwise, no summary means a wrong option or an empty filter.</summary>
    public static bool IsQuestion(string[] options) =>
        Array.Exists(options, static option => option is "--list" or "--info" or "--version");

    public static bool Failed(Summary summary) => summary.HasCriticalValidationErrors || summary.Reports.Any(report => !report.Success);

    private static bool MustNotAllocate(BenchmarkCase benchmark) =>
        benchmark.Descriptor.WorkloadMethod.IsDefined(typeof(ZeroAllocationAttribute), inherit: false);
}
