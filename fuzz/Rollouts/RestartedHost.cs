using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Fuzz.Processes;
using Wetware.Host;
using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Rollouts;

/// <summary>
/// A process that starts a .NET host with a node when it reads a line of input, and stops the host at the next line. It echoes each line
/// when that step is done.
/// </summary>
internal sealed class RestartedHost : IDisposable
{
    private const int LinesKept = 60;

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _lines = new();

    public RestartedHost(string folder, string address, string[] join)
    {
        var start = ChildProcess.Describe(
            "dotnet",
            [typeof(RestartedHost).Assembly.Location, "operator", "restarts", "host", folder, address, .. join],
            Pipes.All
        );
        start.Environment["DOTNET_TieredPGO"] = "0";
        WwCommand.RemoveOptions(start);
        _process = ChildProcess.Start(start);
        _process.ErrorDataReceived += (_, line) =>
        {
            _lines.Enqueue(line.Data ?? "");
            _ = _lines.Count > LinesKept && _lines.TryDequeue(out var _);
        };
        _process.BeginErrorReadLine();
    }

    public string LastWords => string.Join('\n', _lines.Prepend($"== process {_process.Id}"));

    public static Command Command()
    {
        var settings = new Argument<string[]>("settings");
        var command = new Command("host", "One of the hosts.") { settings };
        command.Hidden = true;
        command.SetAction((parsed, _) => ServeAsync(parsed.GetRequiredValue(settings)));
        return command;
    }

    /// <summary>Returns when its node has found the write of the last round, and has written again.</summary>
    public Task StartAsync(int round, CancellationToken stop) => AskAsync($"{round}", stop);

    public Task StopAsync(CancellationToken stop) => AskAsync("stop", stop);

    public async Task EndAsync(CancellationToken stop)
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync(stop);
        if (_process.ExitCode != 0)
        {
            throw Ended();
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private static async Task<int> ServeAsync(string[] settings)
    {
        var faults = 0;
        Guard.Caught += failure =>
        {
            Interlocked.Increment(ref faults);
            Console.Error.WriteLine($"a guard has caught {failure}");
        };
        while (Volatile.Read(ref faults) == 0 && await Console.In.ReadLineAsync() is { } round)
        {
            var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
            builder
                .Logging.SetMinimumLevel(LogLevel.Warning)
                .AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
            builder.AddWetwareRuntime(options =>
                options with
                {
                    DataFolder = settings[0],
                    Listen = [settings[1]],
                    Join = settings[2..],
                    FoundAfter = TimeSpan.Zero,
                }
            );
            using var host = builder.Build();
            await host.StartAsync();
            var node = host.Services.GetRequiredService<WetwareRuntime>();
            await CountAsync(node, settings[1], int.Parse(round, CultureInfo.InvariantCulture));
            Console.WriteLine(round);
            var order = await Console.In.ReadLineAsync();
            await host.StopAsync();
            await node.Completion;
            Console.WriteLine(order);
        }

        return Math.Sign(faults);
    }

    private static async Task CountAsync(WetwareRuntime node, string key, int round)
    {
        // In the first round, wait until all three nodes are voters.
        while (round == 0 && node.Groups is not [{ Voters.Length: 3 }, ..])
        {
            await Task.Delay(100);
        }

        var found = await node.Session.Keys.GetAsync(key) is { } entry ? BitConverter.ToInt32(entry.Value.Span) : 0;
        if (found != round)
        {
            throw new ProcessFailure($"start {round} has found the write of start {found - 1}");
        }

        await node.Session.Keys.PutAsync(key, BitConverter.GetBytes(round + 1).AsMemory());
    }

    private async Task AskAsync(string order, CancellationToken stop)
    {
        await _process.StandardInput.WriteLineAsync(order.AsMemory(), stop);
        if (await _process.StandardOutput.ReadLineAsync(stop) != order)
        {
            await _process.WaitForExitAsync(stop);
            throw Ended();
        }
    }

    private ProcessFailure Ended() => new($"a host has ended with code {_process.ExitCode}\n{LastWords}");
}
