using Wetware.Wasm;
using Wetware.Wasmtime;
using Bare = Wasmtime;

namespace Wetware.Bench.Wasm;

/// <summary>
/// Compares the processor time of Wetware's two engines, Wasmtime and managed, with that of bare Wasmtime with epoch interruption. It runs
/// the 20 kernels of kernels.c, and the 7 that <c>KernelBench</c> also runs.
/// </summary>
internal static class EngineBench
{
    private const int Rounds = 6;

    private static readonly (string Name, uint Argument)[] s_kernels =
    [
        ("dot", 8000),
        ("shuffle", 5000),
        ("lines", 2500),
        ("blend", 500),
        ("gemm", 6),
        ("stencil", 500),
        ("mandel", 350),
        ("paths", 5),
        ("bisect", 3),
        ("hashmap", 80),
        ("crc", 60),
        ("mix", 90),
        ("base64", 150),
        ("edits", 4000),
        ("search", 100),
        ("machine", 25000),
        ("lz", 20),
        ("bits", 30),
        ("queens", 12),
        ("heap", 5),
    ];

    public static int Run(bool smoke)
    {
        var ratios = new List<double[]>();
        Console.WriteLine($"{"kernel", -10} {"bare ms", 8} {"wasmtime", 8} {"managed", 8} {"fuel", 8}");
        var failed = Compare(RealModules.Kernels(), smoke ? [("crc", 1)] : s_kernels, ratios);
        failed += smoke ? 0 : Compare(Kernels.Module(out _), [.. Kernels.All.Select(static each => (each.Name, each.Argument))], ratios);
        if (ratios.Count > 0)
        {
            Print("geomean", "", [.. Enumerable.Range(0, 3).Select(i => Math.Exp(ratios.Average(row => Math.Log(row[i]))))]);
        }

        return failed;
    }

    private static int Compare(byte[]? bytes, (string Name, uint Argument)[] kernels, List<double[]> ratios)
    {
        if (bytes is null)
        {
            Console.WriteLine($"skipped {kernels.Length} kernels: clang or their source is missing");
            return 0;
        }

        using var engine = new Bare.Engine(new Bare.Config().WithEpochInterruption(true));
        using var module = Bare.Module.FromBytes(engine, "kernels", bytes);
        using var bareStore = new Bare.Store(engine);
        bareStore.SetEpochDeadline(1);
        var bare = new Bare.Instance(bareStore, module);
        using var store = new Store(new StoreOptions { Fuel = long.MaxValue });
        IModule[] ours =
        [
            new WasmtimeEngine().Compile(bytes),
            CompiledModule.Compile(bytes),
            CompiledModule.Compile(bytes, new() { Fuel = true }),
        ];
        var (instances, failed) = (Array.ConvertAll(ours, each => each.Instantiate(store, new Imports())), 0);
        foreach (var (name, argument) in kernels)
        {
            Func<uint, double>[] runs =
            [
                given => bare.GetFunction(name)!.Invoke((int)given) is var result && result is int whole ? (uint)whole : (double)result!,
                .. instances.Select(instance => Kernels.Bind(instance, name)),
            ];
            var (best, results) = (Array.ConvertAll(runs, static _ => double.MaxValue), new HashSet<(int Round, double Result)>());
            for (var i = 0; i < Rounds * runs.Length; i++)
            {
                var start = Environment.CpuUsage.TotalTime;
                results.Add((i / runs.Length, runs[i % runs.Length](argument)));
                best[i % runs.Length] = Math.Min(best[i % runs.Length], (Environment.CpuUsage.TotalTime - start).TotalMilliseconds);
            }

            ratios.Add([.. best.Skip(1).Select(time => time / best[0])]);
            Print(name, results.Count == Rounds ? $"{best[0]:0.0}" : "WRONG", ratios[^1]);
            failed += results.Count - Rounds;
        }

        return failed;
    }

    private static void Print(string name, string bare, double[] ratios) =>
        Console.WriteLine($"{name, -10} {bare, 8} {ratios[0], 8:0.00} {ratios[1], 8:0.00} {ratios[2], 8:0.00}");
}
