using Wetware.Tooling.Processes;
using Wetware.Wasm;

namespace Wetware.Bench.Wasm;

/// <summary>The kernels, with the arguments and the expected results for all engines.</summary>
internal static class Kernels
{
    public static readonly (string Name, uint Argument, double Result)[] All =
    [
        ("k_fib", 36, 14930352),
        ("k_sha", 400_000, 533516501),
        ("k_mat", 6, -107470708.36363636),
        ("k_sort", 2, 2072752781),
        ("k_sieve", 4, 2256652),
        ("k_ind", 50_000_000, 2783152493),
        ("k_clz", 1_000_000, 837799),
    ];

    /// <summary>The path of the kernels' C source, which lies outside the repository, beside the folder of the conformance data.</summary>
    public static string Source { get; } = Path.GetFullPath("../bench/wasm-kernels.c", Tooling.ConformanceFolder.FullPath);

    /// <summary>
    /// The kernels, compiled by clang -O2 from a source outside the repository that all engines share. Null, with a reason, if the source
    /// or clang is missing.
    /// </summary>
    public static byte[]? Module(out string reason)
    {
        reason = $"{Source} is absent";
        if (!File.Exists(Source))
        {
            return null;
        }

        var output = Path.GetTempFileName();
        try
        {
            string[] arguments =
            [
                "--target=wasm32-wasi",
                "-O2",
                "-nostartfiles",
                "-Wl,--no-entry",
                "-Wl,--strip-all",
                "-o",
                output,
                Source,
            ];
            var clang = ChildProcess.Run("clang", arguments, Pipes.None);
            reason = $"clang ended with {clang.Code}; it needs lld and wasi-libc";
            return clang.Code == 0 ? File.ReadAllBytes(output) : null;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            reason = "clang is not installed";
            return null;
        }
        finally
        {
            File.Delete(output);
        }
    }

    /// <summary>A kernel of an instance, with its result as a double.</summary>
    public static Func<uint, double> Bind(IInstance instance, string name) =>
        argument =>
            instance.Call(name, Value.From((int)argument))[0] is var result && result.Type == ValType.F64
                ? result.AsF64()
                : (uint)result.AsI32();
}
