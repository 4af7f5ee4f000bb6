using System.CommandLine;
using System.Diagnostics;
using Wetware.Fuzz.Processes;
using Wetware.Tooling;

namespace Wetware.Fuzz.Rollouts;

/// <summary>
/// Three .NET hosts, each with a node, stop and start together, again and again, while threads burn the processor. No process may end, and
/// no guard (the handler around each of the library's threads and callbacks) may catch an exception. Pin the run to one core with
/// <c>taskset</c>.
/// </summary>
internal static class RestartFuzz
{
    private const int Hosts = 3;

    /// <summary>Only a hang takes this long.</summary>
    private static readonly TimeSpan s_roundDeadline = TimeSpan.FromMinutes(3);

    public static Command Command()
    {
        var restarts = new CountOption("--restarts", 300, "How often all three hosts restart.", min: 1);
        var perProcess = new CountOption(
            "--per-process",
            1,
            "The starts of a host in one process. A new process compiles its code, which is slow.",
            min: 1
        );
        var busy = new CountOption("--busy", Environment.ProcessorCount, "The number of threads that only burn processor time.");
        var command = new Command("restarts", "Three real hosts restart in parallel on busy processors.")
        {
            restarts,
            perProcess,
            busy,
            RestartedHost.Command(),
        };
        command.SetAction((parsed, stop) => RunAsync(parsed.GetValue(restarts), parsed.GetValue(perProcess), parsed.GetValue(busy), stop));
        return command;
    }

    private static async Task<int> RunAsync(int restarts, int perProcess, int busy, CancellationToken stop)
    {
        var folder = Directory.CreateTempSubdirectory("ww-restarts-");
        string[] addresses = [.. Enumerable.Range(0, Hosts).Select(static _ => $"/ip4/127.0.0.1/tcp/{Ports.Take()}")];
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] burning = [.. Enumerable.Range(0, busy).Select(_ => DeployFuzz.BurnAsync(end.Token))];
        var clock = Stopwatch.StartNew();
        try
        {
            // The first start founds the cluster, and is no restart.
            for (var done = 0; done <= restarts; done += perProcess)
            {
                var starts = Math.Min(perProcess, restarts + 1 - done);
                await RunProcessesAsync(folder.FullName, addresses, done, starts, stop);
                Console.WriteLine($"{done + starts - 1} restarts after {clock.Elapsed.TotalSeconds:0} s");
            }

            Console.WriteLine(
                $"{restarts} parallel restarts of {Hosts} hosts; processors: {Environment.ProcessorCount}, busy threads: {busy}; "
                    + "no process has ended"
            );
            return 0;
        }
        catch (ProcessFailure failure)
        {
            Console.WriteLine($"FAILED: {failure.Message}");
            return 1;
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(burning);
            folder.Delete(recursive: true);
        }
    }

    private static async Task RunProcessesAsync(string folder, string[] addresses, int first, int starts, CancellationToken stop)
    {
        var hosts = new List<RestartedHost>();
        try
        {
            hosts.AddRange(
                addresses.Select((address, i) => new RestartedHost(Path.Combine(folder, $"{i}"), address, i == 0 ? [] : [addresses[0]]))
            );
            for (var round = first; round < first + starts; round++)
            {
                await AllAsync(host => host.StartAsync(round, stop));
                await AllAsync(host => host.StopAsync(stop));
            }

            await AllAsync(host => host.EndAsync(stop));
        }
        finally
        {
            hosts.ForEach(static host => host.Dispose());
        }

        async Task AllAsync(Func<RestartedHost, Task> step)
        {
            try
            {
                await foreach (var ended in Task.WhenEach(hosts.Select(host => step(host).WaitAsync(s_roundDeadline, stop))))
                {
                    await ended;
                }
            }
            catch (Exception failure) when (failure is TimeoutException or IOException)
            {
                throw new ProcessFailure(
                    $"a host hangs or has ended: {failure.Message}\n{string.Join('\n', hosts.Select(static host => host.LastWords))}"
                );
            }
        }
    }
}
