using System.Diagnostics;

namespace Wetware.Generator.Tests;

/// <summary>The installed Cap'n Proto compiler. Tests that need it are skipped where it is not installed.</summary>
internal static class Capnp
{
    private static readonly bool Installed = Array.Exists(
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
        folder => File.Exists(Path.Combine(folder, "capnp"))
    );

    /// <summary>Skips the running test without capnp.</summary>
    public static void Require() => Assert.SkipUnless(Installed, "the compiler capnp is not installed (Debian: apt-get install capnproto)");

    /// <summary>Runs capnp with standard input and returns its standard output.</summary>
    public static byte[] Run(ReadOnlySpan<byte> input, params string[] arguments)
    {
        var (code, output, error) = Start(input, arguments);
        Assert.True(code == 0, error);
        return output;
    }

    public static (int Code, byte[] Output, string Error) Start(ReadOnlySpan<byte> input, string[] arguments)
    {
        Require();
        var start = new ProcessStartInfo("capnp", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["PWD"] = Environment.CurrentDirectory;
        using var process = Process.Start(start)!;
        var bytes = input.ToArray();
        var feeding = Task.Run(() =>
        {
            process.StandardInput.BaseStream.Write(bytes);
            process.StandardInput.Close();
        });
        var error = process.StandardError.ReadToEndAsync();
        using var output = new MemoryStream();
        process.StandardOutput.BaseStream.CopyTo(output);
        feeding.Wait();
        process.WaitForExit();
        return (process.ExitCode, output.ToArray(), error.Result);
    }
}
