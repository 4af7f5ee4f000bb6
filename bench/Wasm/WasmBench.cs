using System.CommandLine;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Wasm;

/// <summary>Measures each part of the WebAssembly engines, next to V8 and native code if Node.js and gcc are installed.</summary>
internal static class WasmBench
{
    private static readonly (string Name, Func<bool, int> Run)[] Parts =
    [
        ("kernels", KernelBench.Run),
        ("engines", EngineBench.Run),
        ("instances", LifeBench.Instances),
        ("kills", LifeBench.Kills),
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
        var programs = new Option<string[]>("--program")
        {
            Description = "Instead, time 'ww run' of this file, which must print something.",
        };
        var ww = new Option<string>("--ww")
        {
            Description = "The command for --program.",
            DefaultValueFactory = static _ => WwProgram.Built,
        };
        var command = new Command(
            "wasm",
            "The WebAssembly engine compared with V8: kernels, compile times, instances, and calls between host and guest."
        )
        {
            names,
            smoke,
            cold,
            programs,
            ww,
        };
        command.SetAction(parsed =>
            parsed.GetValue(cold) is { } path ? StartBench.Cold(path)
            : parsed.GetValue(programs) is [_, ..] files ? Time(new WwProgram(parsed.GetValue(ww)!), files)
            : Run(parsed.GetValue(names)!, parsed.GetValue(smoke))
        );
        return command;
    }

    private static int Time(WwProgram ww, string[] files)
    {
        foreach (var file in files)
        {
            Console.WriteLine($"{Path.GetFileName(file)}: {Median("wasmtime", 7):0} ms on Wasmtime, {Median("managed", 1):0} ms managed");
            StartBench.FirstRuns(File.ReadAllBytes(file));

            double Median(string engine, int runs) =>
                ww.TimeAsync(runs, CancellationToken.None, "run", "--engine", engine, file)
                    .GetAwaiter()
                    .GetResult()
                    .Order()
                    .ElementAt(runs / 2);
        }

        return 0;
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
