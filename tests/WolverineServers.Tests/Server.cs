using System.Collections.Concurrent;
using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.WolverineServers.Tests;

/// <summary>A child process, with its last lines of output. It gets SIGKILL when it is disposed.</summary>
internal sealed class Server : IDisposable
{
    private readonly ConcurrentQueue<string?> _output = new();
    private readonly Process _process;

    public Server(string[] command, Dictionary<string, string>? environment = null)
    {
        var start = ChildProcess.Describe(command[0], command[1..], Pipes.All);
        start.WorkingDirectory = Path.GetTempPath();
        foreach (var (name, value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        _process = ChildProcess.Start(start);
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Output => string.Join('\n', _output.TakeLast(60));

    /// <summary>Looks on the PATH, and then in further folders. Skips the running test if the program is absent, except in CI.</summary>
    public static string Find(string program, params IEnumerable<string> folders)
    {
        var found = Environment
            .GetEnvironmentVariable("PATH")!
            .Split(Path.PathSeparator)
            .Concat(folders)
            .Select(folder => Path.Combine(folder, program))
            .FirstOrDefault(File.Exists);
        Assert.True(found is not null || Environment.GetEnvironmentVariable("CI") != "true", $"CI needs {program} on the PATH");
        Assert.SkipWhen(found is null, $"{program} is not on the PATH");
        return found;
    }

    public static async Task RunAsync(params string[] command)
    {
        using var server = new Server(command);
        await server._process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        Assert.True(server._process.ExitCode == 0, $"{string.Join(' ', command)}\n{server.Output}");
    }

    /// <summary>Waits until it answers, and fails at once if it has ended.</summary>
    public Task ReadyAsync(Func<Task<bool>> answers) =>
        Eventually.TrueAsync(
            () => _process.HasExited ? throw new IOException($"the server has ended:\n{Output}") : answers(),
            () => Output
        );

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }
}
