using System.Diagnostics;
using Wetware.Client;
using Wetware.Host;
using Wetware.Tooling.Processes;
using Wetware.Wasmtime;

namespace Wetware.Bench.Wasm;

/// <summary>
/// Measures calls to a node over TLS, alternately without running programs, and with one spinning WebAssembly program for each processor.
/// </summary>
internal static class FairnessBench
{
    // Its _start is an endless loop.
    public static readonly byte[] Spin = Convert.FromHexString(
        "0061736d0100000001040160000003020100070a01065f737461727400000a0901070003400c000b0b"
    );

    public static int Run(bool smoke)
    {
        // A spinning thread-pool worker yields a whole time slice to a busy program. So ww disables the spinning, and so does this
        // benchmark.
        const string SpinLimit = "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit";
        if (!smoke && Environment.GetEnvironmentVariable(SpinLimit) is null)
        {
            Console.WriteLine($"with {SpinLimit}=0, as in ww; set it to 46 for the default of .NET");
            var again = ChildProcess.Describe("dotnet", [typeof(FairnessBench).Assembly.Location, "wasm", "fairness"], Pipes.None);
            again.Environment[SpinLimit] = "0";
            return ChildProcess.Run(again).Code;
        }

        var folder = Directory.CreateTempSubdirectory("ww-bench-");
        RunAsync(folder.FullName, smoke ? 5 : 1000).GetAwaiter().GetResult();
        folder.Delete(recursive: true);
        return 0;
    }

    private static async Task RunAsync(string folder, int calls)
    {
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = folder,
                Processes = new() { Engines = [new WasmtimeEngine()], CodeBytesMax = 0 },
            }
        );
        await using var client = await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], WetwareClientOptions.Default);
        var programs = client.Session.Processes;
        var all = Math.Min(Environment.ProcessorCount, WetwareOptions.Default.Processes.SessionCountMax);
        foreach (var count in new[] { 0, all, 0, all, 0, all })
        {
            var spinning = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => programs.StartAsync(Spin, new ProcessRequest())));
            await Task.Delay(Math.Min(calls, 300));
            var times = new double[calls];
            for (var i = 0; i < calls; i++)
            {
                await Task.Delay(1);
                var start = Stopwatch.GetTimestamp();
                await programs.ListAsync();
                times[i] = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
            }

            Array.Sort(times);
            Console.WriteLine($"{count} programs spin: a call takes {times[calls / 2]:0} us, p99 {times[calls * 99 / 100]:0} us");
            await Task.WhenAll(spinning.Select(static program => Task.WhenAll(program.KillAsync(), program.WaitAsync())));
        }
    }
}
