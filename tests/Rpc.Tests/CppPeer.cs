using Wetware.Testing;

namespace Wetware.Rpc.Tests;

/// <summary>The C++ implementation as the other side. bench/Rpc/Cpp/build chooses its release. Tests are skipped without one.</summary>
internal static class CppPeer
{
    private const int CannotBuild = 3;
    private static readonly string s_folder = Path.Combine(Conformance.Root, "bench", "Rpc", "Cpp");

    /// <summary>The path of the built program. Skips the running test if it cannot be built.</summary>
    public static Task<string> BuildAsync() => BuildAsync(Path.Combine(s_folder, "peer.c++"), "bench.capnp", "rpc-test.capnp");

    /// <summary>The same for another program.</summary>
    public static async Task<string> BuildAsync(string source, params string[] schemas)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the C++ peer is built on Linux only");
        using var build = Programs.Start("bash", [Path.Combine(s_folder, "build"), source, .. schemas]);
        var errors = await build.StandardError.ReadToEndAsync();
        await build.WaitForExitAsync();
        Assert.SkipWhen(build.ExitCode == CannotBuild, errors.Trim());
        Assert.True(build.ExitCode == 0, errors);
        return (await build.StandardOutput.ReadToEndAsync()).Trim();
    }
}
