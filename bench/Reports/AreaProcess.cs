using System.CommandLine.Parsing;
using System.Diagnostics;
using Wetware.Host;
using Wetware.Measuring.Reports;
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
    public static AreaRun Begin(string line) => AreaRun.Begin(line, WetwareOptions.Version);

    /// <summary>Sends SIGTERM, so that the area can stop its nodes and delete its folders. Returns whether the signal was sent.</summary>
    private static bool TryTerminate(Process area) => !OperatingSystem.IsWindows() && ChildProcess.Signal("TERM", area.Id);
}
