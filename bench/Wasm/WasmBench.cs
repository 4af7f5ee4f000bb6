using System.CommandLine;
using Wetware.Tooling;

namespace Wetware.Bench.Wasm;

/// <summary>Measures each part of the engine, next to V8 and native code if node and gcc are installed.</summary>
internal static class WasmBench
{
    private static readonly (string Name, Func<bool, int> Run)[] Parts =
    [
        ("kernels", KernelBench.Run),
        ("start", StartBench.Run),
        ("border", BorderBench.Run),
        ("waiting", WaitingBench.Run),
        ("fairness", FairnessBench.Run),
    ];

    public static Command Command()
    {
        var smoke = new SmokeOption();
        var names = new Argument<string[]>("part") { Description = "The parts to run. [default: all]" }.AcceptOnlyFromAmong([
            .. Parts.Select(static part => part.Name),
        ]);
        var cold = new Option<string>("--cold") { Hidden = true };
        var command = new Command(
            "wasm",
            "The WebAssembly engine compared with V8: kernels, compile times, instances, and calls between host and guest."
        )
        {
            names,
            smoke,
            cold,
        };
        command.SetAction(parsed =>
            parsed.GetValue(cold) is { } path ? StartBench.Cold(path) : Run(parsed.GetValue(names)!, parsed.GetValue(smoke))
        );
        return command;
    }

    private static int Run(string[] names, bool smoke)
    {
        var failed = 0;
        foreach (var (name, run) in Parts.Where(part => names.Length == 0 || names.Contains(part.Name)))
        {
            Console.WriteLine($"-- wasm {name}");
            failed += run(smoke);
        }

        return failed == 0 ? 0 : 1;
    }
}
