using System.Diagnostics;
using System.Text.Json;
using Wetware.Core.Files;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>Starts a <see cref="Worker"/>, the child process that runs simulations, and exchanges requests and results with it.</summary>
internal sealed class WorkerProcess : IDisposable
{
    private const int ErrorLinesMax = 60;

    private readonly Process _process;
    private readonly Task<string[]> _errors;

    public WorkerProcess(PrivateRuntime runtime)
    {
        var start = new ProcessStartInfo(runtime.Host, [runtime.Program])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var variables = start.Environment;

        // A run must not depend on the real host's processors, culture, time zone or certificates.
        variables["DOTNET_PROCESSOR_COUNT"] = "1";
        variables["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1";
        variables["DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY"] = "0";
        variables["DOTNET_hostBuilder__reloadConfigOnChange"] = "false";
        variables["TZ"] = "UTC";
        variables["SSL_CERT_FILE"] = variables["SSL_CERT_DIR"] = "/dev/null";
        foreach (var name in variables.Keys.Where(IsAboutTheComputer).ToList())
        {
            variables.Remove(name);
        }

        // These settings only make the worker faster. The runtime reads their numbers as hexadecimal.
        variables["DOTNET_EnableWriteXorExecute"] =
            variables["DOTNET_TieredPGO"] =
            variables["DOTNET_gcConcurrent"] =
            variables["DOTNET_gcServer"] =
                "0";
        variables["DOTNET_GCgen0size"] = "4000000";
        variables.TryAdd("DOTNET_TC_BackgroundWorkerTimeoutMs", "FFFFFF");
        variables.TryAdd("DOTNET_TC_CallCountThreshold", "1000");
        variables.TryAdd("DOTNET_TC_CallCountingDelayMs", "0");
        _process = Process.Start(start)!;
        _errors = ReadErrorsAsync();
    }

    public int Id => _process.Id;

    public async Task<RunResult> RunAsync(RunRequest request, CancellationToken cancellationToken)
    {
        // Ignore a failed write. If the process has died, the loop below notices the end of its output.
        await _process
            .StandardInput.WriteLineAsync(JsonSerializer.Serialize(request))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (await _process.StandardOutput.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
        {
            if (line.StartsWith(RunResult.Prefix, StringComparison.Ordinal))
            {
                return JsonSerializer.Deserialize<RunResult>(line.AsSpan(RunResult.Prefix.Length))!;
            }
        }

        await _process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        var errors = await _errors.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new(new(request.Plan.Seed, 0, 0, default), SimulationProblem.ScenarioFailed)
        {
            Text = $"the simulator's process has died with exit code {_process.ExitCode}\n{string.Join('\n', errors)}",
            IsLast = true,
        };
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit(TimeSpan.FromMinutes(1));

        // A killed runtime leaves behind the temporary files through which debuggers and profilers find it, so delete them.
        foreach (var kind in (string[])["clr-debug-pipe", "dotnet-diagnostic"])
        {
            Array.ForEach(Directory.GetFiles(Path.GetTempPath(), $"{kind}-{_process.Id}-*"), File.Delete);
        }

        _process.Dispose();
    }

    private static bool IsAboutTheComputer(string variable) =>
        variable.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase)
        || variable.StartsWith("XDG_", StringComparison.Ordinal)
        || variable is SecretFiles.Variable or SecretFiles.FileVariable
        // Profilers are not passed on to the worker. A profiler such as a coverage collector would inject code that communicates with a
        // real process.
        || variable is "CORECLR_ENABLE_PROFILING" or "DOTNET_ENABLE_PROFILING";

    private async Task<string[]> ReadErrorsAsync()
    {
        var lines = new Queue<string>();
        var errors = _process.StandardError;
        while (await errors.ReadLineAsync().ConfigureAwait(false) is { } line)
        {
            if (lines.Count < ErrorLinesMax)
            {
                lines.Enqueue(line);
            }
        }

        return [.. lines];
    }
}
