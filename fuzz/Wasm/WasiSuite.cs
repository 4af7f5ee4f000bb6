using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Wetware.Tooling;
using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime;

namespace Wetware.Fuzz.Wasm;

/// <summary>Runs the programs for preview 1 of WebAssembly/wasi-testsuite on both engines.</summary>
internal static class WasiSuite
{
    public static Command Command()
    {
        var command = new Command("wasi", "The programs of wasi-testsuite, from the folder wasi of the conformance data.");
        command.SetAction(static _ => Run(Path.Combine(ConformanceFolder.FullPath, "wasi")));
        return command;
    }

    private static int Run(string folder)
    {
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "*.wasm", SearchOption.AllDirectories) : [];
        var programs = Array.FindAll(files, static path => path.Contains("wasm32-wasip1", StringComparison.Ordinal));
        if (programs.Length == 0)
        {
            Console.Error.WriteLine($"{folder} has no programs; see {ConformanceFolder.Variable} in tests/README.md");
            return 1;
        }

        IEngine[] engines = [new ManagedEngine(), new WasmtimeEngine { CompilesInProcess = true }];
        var failures = (
            from engine in engines
            from path in programs
            let failure = Check(engine, path)
            where failure is not null
            select $"{engine.Name}, {path}: {failure}"
        ).ToList();
        failures.ForEach(Console.WriteLine);
        Console.WriteLine($"{programs.Length} programs on {engines.Length} engines, {failures.Count} failures");
        return failures.Count == 0 ? 0 : 1;
    }

    /// <returns>How the program differs from its specification; null if it does not.</returns>
    private static string? Check(IEngine engine, string path)
    {
        var file = Path.ChangeExtension(path, "json");
        var spec = JsonNode.Parse(File.Exists(file) ? File.ReadAllText(file) : "{}")!;
        var root = Directory.CreateTempSubdirectory();
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        try
        {
            using var store = new Store();
            using var wasi = new WasiProcess(
                new WasiOptions
                {
                    Arguments = [path, .. spec["args"]?.AsArray().GetValues<string>() ?? []],
                    Environment = spec["env"]?.AsObject().ToDictionary(pair => pair.Key, pair => $"{pair.Value}") ?? [],
                    Preopens = spec["root"] is { } given
                        ? [new Preopen("/", Copy(new DirectoryInfo(Path.Combine(Path.GetDirectoryName(path)!, $"{given}")), root), true)]
                        : [],
                    Output = output,
                    Error = error,
                }
            );
            var code = WasiProcess.Run(engine.Compile(File.ReadAllBytes(path)).Instantiate(store, wasi.Define(new Imports())));
            var printed = Encoding.UTF8.GetString(output.ToArray());
            return code == ((uint?)spec["exit_code"] ?? 0) && printed.StartsWith($"{spec["stdout"]}", StringComparison.Ordinal)
                ? null
                : $"exit code {code}, output '{printed}'";
        }
        catch (TrapException trap)
        {
            return $"{trap.Message}: {Encoding.UTF8.GetString(error.ToArray())}";
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static string Copy(DirectoryInfo from, DirectoryInfo to)
    {
        if (from.Exists)
        {
            Array.ForEach(from.GetFiles(), file => file.CopyTo(Path.Combine(to.FullName, file.Name)));
            Array.ForEach(from.GetDirectories(), folder => Copy(folder, to.CreateSubdirectory(folder.Name)));
        }

        return to.FullName;
    }
}
