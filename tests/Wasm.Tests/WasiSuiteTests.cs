using System.Text;
using System.Text.Json.Nodes;
using Wetware.Testing;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

/// <summary>WebAssembly/wasi-testsuite, branch prod/testsuite-base, in wasi/ of the conformance data. It is the one optional suite.</summary>
public class WasiSuiteTests
{
    private static readonly string? s_suite = Array.Find([Conformance.PathOf("wasi")], Directory.Exists);

    public static MatrixTheoryData<string, string> Programs() =>
        new(
            ["managed", "wasmtime"],
            s_suite is null
                ? ["absent"]
                : Directory
                    .GetFiles(s_suite, "*.wasm", SearchOption.AllDirectories)
                    .Where(static path => path.Contains("wasm32-wasip1", StringComparison.Ordinal))
        );

    [Theory]
    [MemberData(nameof(Programs))]
    public void A_program_of_the_suite_passes(string engine, string path)
    {
        Conformance.Require("wasi");
        Assert.NotNull(s_suite);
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
            var module = Guests.Engine(engine).Compile(File.ReadAllBytes(path));
            Assert.Equal((uint?)spec["exit_code"] ?? 0, WasiProcess.Run(module.Instantiate(store, wasi.Define(new Imports()))));
            Assert.StartsWith($"{spec["stdout"]}", Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);
        }
        catch (TrapException trap)
        {
            Assert.Fail($"{Path.GetFileName(path)}: {trap.Message}: {Encoding.UTF8.GetString(error.ToArray())}");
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
