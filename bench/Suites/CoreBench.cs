using System.CommandLine;
using System.Globalization;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Filters;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Reports;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Wetware.Measuring.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Suites;

/// <summary><c>bench core</c>: the paths of the core that allocate nothing, picked from the suites, in one table.</summary>
internal static class CoreBench
{
    private static readonly (Type Suite, string Method, string Path)[] s_paths =
    [
        (typeof(RoutingTablePaths), nameof(RoutingTablePaths.Upsert), "a heartbeat into a routing table of 10,000 peers"),
        (typeof(RoutingTablePaths), nameof(RoutingTablePaths.QueryPrefix), "a prefix query that finds 11 of these peers"),
        (typeof(GossipFrame), nameof(GossipFrame.Frame), "a gossip frame: built, sealed, opened and handled, between key rotations"),
        (typeof(FrameRoundTrip), nameof(FrameRoundTrip.RoundTrip), "building and reading a message with 100 bytes of data"),
        (typeof(RpcPing), nameof(RpcPing.Ping), "an RPC call and its return, both ends, in memory"),
        (typeof(RaftCore), nameof(RaftCore.InMemory), "the Raft steps from a proposal to its commit, on three members in memory"),
        (typeof(LogAppend), nameof(LogAppend.Append), "appending 100 bytes to the log, in batches of 64, without the sync"),
    ];

    public static Command Command()
    {
        var smoke = new SmokeOption();
        var command = new Command("core", "BenchmarkDotNet: the time and allocations of the core. Takes its options too, such as --filter.")
        {
            smoke,
        };
        command.TreatUnmatchedTokensAsErrors = false;
        command.SetAction(parsed => Run(parsed.GetValue(smoke), [.. parsed.UnmatchedTokens]));
        return command;
    }

    private static int Run(bool isSmoke, string[] options)
    {
        // BenchmarkDotNet 0.15 cannot build a project for .NET 11.
        var job = (isSmoke ? Suites.SmokeJob : Job.Default).WithToolchain(InProcessEmitToolchain.Instance);
        var config = ManualConfig
            .Create(DefaultConfig.Instance)
            .WithArtifactsPath(Path.GetFullPath("BenchmarkDotNet.Artifacts"))
            .AddJob(job.AsDefault())
            .AddDiagnoser(MemoryDiagnoser.Default)
            .AddFilter(new SimpleFilter(static benchmark => IndexOf(benchmark) >= 0))
            .WithOptions(ConfigOptions.DisableOptimizationsValidator);
        var all = Array.Exists(options, static option => option is "--filter" or "-f") ? options : ["--filter", "*", .. options];

        // Standard output has only the table, which the results quote.
        var output = Console.Out;
        Console.SetOut(Suites.IsQuestion(options) ? output : Console.Error);
        var summaries = BenchmarkSwitcher.FromTypes([.. s_paths.Select(static path => path.Suite).Distinct()]).Run(all, config).ToArray();
        Console.SetOut(output);
        var reports = summaries.SelectMany(static summary => summary.Reports).Where(static report => report.ResultStatistics is not null);
        Table.Print(["path", "Mean", "StdDev", "Allocated"], reports.OrderBy(static report => IndexOf(report.BenchmarkCase)).Select(Row));
        return summaries.Any(Suites.Failed) || (summaries.Length == 0 && !Suites.IsQuestion(options)) ? 1 : 0;
    }

    private static int IndexOf(BenchmarkCase benchmark) =>
        Array.FindIndex(s_paths, path =>
            path.Suite == benchmark.Descriptor.Type && path.Method == benchmark.Descriptor.WorkloadMethod.Name
        );

    private static string[] Row(BenchmarkReport report) =>
        [
            s_paths[IndexOf(report.BenchmarkCase)].Path,
            Spread.Format(report.ResultStatistics!.Mean, " ns"),
            Spread.Format(report.ResultStatistics.StandardDeviation, " ns"),
            string.Create(CultureInfo.InvariantCulture, $"{report.GcStats.GetBytesAllocatedPerOperation(report.BenchmarkCase)} B"),
        ];
}
