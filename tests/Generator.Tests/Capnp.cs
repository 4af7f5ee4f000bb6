using Wetware.Tooling.Processes;

namespace Wetware.Generator.Tests;

/// <summary>The installed Cap'n Proto compiler. Tests that need it are skipped where it is not installed.</summary>
internal static class Capnp
{
    // The variable CAPNP_ORACLE selects a capnp program other than the one on the PATH.
    private static readonly string Program = Environment.GetEnvironmentVariable("CAPNP_ORACLE") is { Length: > 0 } path ? path : "capnp";

    private static readonly bool Installed = Array.Exists(
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
        folder => File.Exists(Path.Combine(folder, Program))
    );

    /// <summary>Skips the running test without capnp.</summary>
    public static void Require() => Assert.SkipUnless(Installed, "the compiler capnp is not installed (Debian: apt-get install capnproto)");

    /// <summary>Skips the running test with another release than 1.5, which writes other fields and refuses other input.</summary>
    public static void RequireRelease() =>
        Assert.SkipUnless(Run([], "--version").AsSpan().IndexOf(" 1.5."u8) >= 0, "CAPNP_ORACLE does not name capnp 1.5");

    /// <summary>
    /// The seed is random only if WW_CASES is set. The capnp tool has bugs too, and finding a new one must not fail an unrelated change.
    /// </summary>
    public static ulong Seed() => Environment.GetEnvironmentVariable("WW_CASES") is null ? 1 : Testing.Property.Seed();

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
        // Damaged input can make the tool take gigabytes and minutes.
        string[] command =
            arguments is ["convert", ..] && File.Exists("/usr/bin/prlimit")
                ? ["prlimit", "--as=100000000", "--cpu=1", "--core=0", Program]
                : [Program];
        var start = ChildProcess.Describe(command[0], [.. command[1..], .. arguments], Pipes.All);
        start.Environment["PWD"] = Environment.CurrentDirectory;
        var ended = ChildProcess.Run(start, input.ToArray());
        return (ended.Code, ended.Bytes, ended.Error);
    }
}
