using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Host;
using Wetware.Tooling;
using Wetware.Tooling.Processes;

namespace Wetware.Bench.Reports;

/// <summary>
/// Runs an area (a subcommand of <c>bench</c>) in a process of its own, and records its output and the host on which it ran.
/// </summary>
internal static class AreaProcess
{
    public static async Task<AreaRun> RunAsync(string line, bool canCancel, TimeSpan time, CancellationToken stop)
    {
        Console.WriteLine($"-- bench {line}");
        var run = Begin(line);
        var output = new List<string>();
        var start = ChildProcess.Describe(
            "dotnet",
            [typeof(AreaProcess).Assembly.Location, .. CommandLineParser.SplitCommandLine(line)],
            Pipes.Output
        );
        using var process = ChildProcess.Start(start);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(time);
        using var grace = new CancellationTokenSource();
        await using var kill = grace.Token.Register(() => process.Kill(entireProcessTree: true));
        await using var end = limit.Token.Register(() =>
            grace.CancelAfter(canCancel && TryTerminate(process) ? Areas.Grace * 0.9 : TimeSpan.Zero)
        );
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } text)
        {
            Console.WriteLine(text);
            output.Add(text);
        }

        await process.WaitForExitAsync(stop);
        return run with { ExitCode = process.ExitCode, Output = output };
    }

    /// <summary>The conditions of a run that begins now.</summary>
    public static AreaRun Begin(string line)
    {
        var load = SystemLines("/proc/loadavg").FirstOrDefault("unknown").Split(' ')[0];
        var model = SystemLines("/proc/cpuinfo").FirstOrDefault(static one => one.StartsWith("model name", StringComparison.Ordinal));
        var machine =
            $"{model?.Split(':')[1].Trim() ?? $"{RuntimeInformation.OSArchitecture}"}, {Environment.ProcessorCount} cores, "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB, {RuntimeInformation.OSDescription}";
        var versions = $"Wetware {WetwareOptions.Version}, {RuntimeInformation.FrameworkDescription}";
        return new AreaRun(line, DateTimeOffset.UtcNow, machine, versions, load, ExitCode: 0, []);
    }

    /// <summary>Sends SIGTERM, so that the area can stop its nodes and delete its folders. Returns whether the signal was sent.</summary>
    private static bool TryTerminate(Process area) => !OperatingSystem.IsWindows() && ChildProcess.Signal("TERM", area.Id);

    private static string[] SystemLines(string file) => File.Exists(file) ? File.ReadAllLines(file) : [];
}
