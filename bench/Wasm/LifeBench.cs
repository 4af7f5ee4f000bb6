using System.Diagnostics;
using Wetware.Client;
using Wetware.Host.Services.Processes;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime;

namespace Wetware.Bench.Wasm;

/// <summary>
/// Measures the start and the end of a program: creating an instance, and the time from a kill until the exit is reported.
/// </summary>
internal static class LifeBench
{
    // A program that recurses 20,000 calls deep, and then spins.
    private static readonly byte[] s_deep = Convert.FromHexString(
        "0061736d0100000001080260000060017f000303020001070a01065f73746172740000"
            + "0a1f02080041a09c0110010b140020000440200041016b10010503400c000b0b0b"
    );

    public static int Instances(bool smoke)
    {
        using var wasi = new WasiProcess(new WasiOptions());
        var (imports, bytes) = (wasi.Define(BorderModule.Imports()), (smoke ? null : RealModules.Rust()) ?? BorderModule.Bytes);
        foreach (
            var engine in new IEngine[]
            {
                new WasmtimeEngine { PooledInstances = 16 },
                new WasmtimeEngine(),
                new ManagedEngine(),
            }
        )
        {
            var (module, times) = (engine.Compile(bytes), new double[smoke ? 5 : 20_000]);
            foreach (ref var time in times.AsSpan())
            {
                var start = Stopwatch.GetTimestamp();
                using var store = new Store();
                _ = module.Instantiate(store, imports);
                time = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
            }

            Array.Sort(times);
            var pool = engine is WasmtimeEngine { PooledInstances: > 0 } ? " from a pool" : "";
            Console.WriteLine(
                $"{engine.Name}: a store with an instance of {bytes.Length >> 10} KB takes {times[times.Length / 2]:0.0} us{pool}"
            );
        }

        return 0;
    }

    public static int Kills(bool smoke) =>
        new[] { "wasmtime", "managed" }.Sum(engine => KillsAsync(engine, smoke ? 2 : 200).GetAwaiter().GetResult());

    private static async Task<int> KillsAsync(string engine, int count)
    {
        await using var host = new ProcessHost(
            new()
            {
                Engines = [new WasmtimeEngine()],
                Engine = engine,
                CodeBytesMax = 0,
            }
        );
        var failed = 0;
        foreach (
            var (name, program) in new[]
            {
                ("spins", FairnessBench.Spin),
                ("spins 20,000 calls deep", s_deep),
                ("waits", WaitingBench.Wait),
            }
        )
        {
            var times = new double[count];
            for (var i = 0; i < count; i++)
            {
                using var process = await host.Processes.StartAsync(program, new ProcessRequest());
                await Task.Delay(i == 0 ? count : 3);
                var start = Stopwatch.GetTimestamp();
                await process.KillAsync();
                failed += (await process.WaitAsync()).Ending == ProcessEnding.Killed ? 0 : 1;
                times[i] = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
            }

            Array.Sort(times);
            Console.WriteLine(
                $"{engine}: a program that {name} ends in {times[count / 2]:0.00} ms, p99 {times[(count - 1) * 99 / 100]:0.00}"
            );
        }

        return failed;
    }
}
