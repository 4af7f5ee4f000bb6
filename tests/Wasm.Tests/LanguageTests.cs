using System.Text;
using Wetware.Testing;
using Wetware.Tooling.Processes;
using Wetware.Wasm.Wasi;

namespace Wetware.Wasm.Tests;

/// <summary>Unchanged programs in other languages. Each prints its view of the host, and all views must be equal.</summary>
public class LanguageTests
{
    private const string Expected = """
        arguments: one|two words|drei
        env: hello
        in: first line|second line
        file: one=1 three=3 two=2
        up: refused
        not granted: refused
        clocks: true

        """;

    public static MatrixTheoryData<string, string> Languages() => new(["managed", "wasmtime"], ["rust", "cpp", "assemblyscript", "go"]);

    [Theory]
    [MemberData(nameof(Languages))]
    [Long]
    public void A_program_sees_arguments_environment_input_files_clocks_and_nothing_else(string engine, string language)
    {
        var top = Directory.CreateTempSubdirectory();
        try
        {
            File.WriteAllText(Path.Combine(top.FullName, "secret"), "do not read");
            using var output = new MemoryStream();
            using var error = new MemoryStream();
            using var process = new WasiProcess(
                new WasiOptions
                {
                    Arguments = [language, "one", "two words", "drei"],
                    Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GREETING"] = "hello" },
                    Preopens = [new Preopen("/data", top.CreateSubdirectory("data").FullName, true)],
                    Input = new MemoryStream(Encoding.UTF8.GetBytes("first line\nsecond line\n")),
                    Output = output,
                    Error = error,
                }
            );
            var instance = Guests.Start(engine, language, process.Define(new Imports()));
            Assert.Equal(42u, WasiProcess.Run(instance));
            Assert.Equal(Expected, Encoding.UTF8.GetString(output.ToArray()));
            Assert.Equal("to error\n", Encoding.UTF8.GetString(error.ToArray()));
            Assert.Equal("one two two three three three", File.ReadAllText(Path.Combine(top.FullName, "data", "note.txt")));
        }
        finally
        {
            top.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("rust", "/usr/bin/rustc", "1.63.0", "/usr/lib/rustlib/wasm32-wasi")]
    [InlineData("cpp", "/usr/bin/clang++", "14.0.6", "/usr/lib/wasm32-wasi/libc++.a")]
    [InlineData("assemblyscript", "node", "v", "assemblyscript")]
    [InlineData("go", "go", "go1.23.5 ", "")]
    [Medium]
    public void Its_binary_matches_its_source(string language, string compiler, string version, string library)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the build needs a POSIX shell");

        // npm has no fixed install folder, so NODE_PATH specifies it.
        var path =
            language == "assemblyscript" ? Path.Combine(Environment.GetEnvironmentVariable("NODE_PATH") ?? "/nowhere", library) : library;
        Assert.SkipUnless(path.Length == 0 || Path.Exists(path), $"{path} is absent");
        Assert.SkipUnless(
            Said(compiler, language == "go" ? "version" : "--version").Contains(version, StringComparison.Ordinal),
            $"another version of {compiler} than the one that built the binary"
        );
        Assert.SkipUnless(
            language != "assemblyscript"
                || File.ReadAllText(Path.Combine(path, "package.json")).Contains("\"version\": \"0.28.20\"", StringComparison.Ordinal),
            "another version of the AssemblyScript compiler than the one that built the binary"
        );
        var folder = Path.Combine(Conformance.Root, "tests", "Wasm.Tests", "Guests", "Languages");
        var output = Directory.CreateTempSubdirectory();
        try
        {
            Assert.Equal(0, ChildProcess.Run(Path.Combine(folder, "build.sh"), [language, output.FullName], Pipes.None).Code);
            var built = File.ReadAllBytes(Path.Combine(output.FullName, language + ".wasm"));
            if (language == "go" && Environment.GetEnvironmentVariable("WW_GOLDEN") == "rewrite")
            {
                Guests.Compress(built, Path.Combine(folder, "go.wasm.br"));
            }

            Assert.Equal(Guests.Program(language), built);
        }
        finally
        {
            output.Delete(recursive: true);
        }
    }

    private static string Said(string program, string argument)
    {
        try
        {
            return ChildProcess.Run(program, [argument], Pipes.Output).Output;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return "";
        }
    }
}
