using System.Diagnostics;
using System.Globalization;
using Wetware.Samples.Scheduler;
using Wetware.Tooling.Processes;

namespace Wetware.Scheduler.Tests;

/// <summary>The sample in its own process, which is killed at the end without a warning.</summary>
internal sealed class SchedulerProcess : IDisposable
{
    private readonly Process _process;

    public SchedulerProcess(string folder, int workers) =>
        _process = ChildProcess.Start(
            Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet" ? path : "dotnet",
            [
                typeof(SchedulerNode).Assembly.Location,
                "--data",
                Path.Combine(folder, "a"),
                "--urls",
                "http://127.0.0.1:0",
                "--workers",
                workers.ToString(CultureInfo.InvariantCulture),
            ],
            Pipes.Output
        );

    /// <summary>The URL of its REST service, once it has started.</summary>
    public async Task<Uri> UrlAsync(CancellationToken cancellationToken)
    {
        while (await _process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.StartsWith("tasks ", StringComparison.Ordinal))
            {
                return new Uri(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]);
            }
        }

        throw new InvalidOperationException("the scheduler ended before it served");
    }

    /// <summary>SIGTERM, as sent by service managers.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> StopAsync(CancellationToken cancellationToken)
    {
        Signals.Send("TERM", _process.Id);
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
