using Wetware.Testing;

namespace Wetware.Rpc.Tests;

/// <summary>The C++ implementation as the other side. bench/Rpc/Cpp/build chooses its release. Tests are skipped without one.</summary>
internal static class CppPeer
{
    private const int CannotBuild = 3;

    /// <summary>The path of the built program. Skips the running test if it cannot be built.</summary>
    public static async Task<string> BuildAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the C++ peer is built on Linux only");
        var sources = Path.Combine(Conformance.Root, "bench", "Rpc", "Cpp");
        using var build = Programs.Start(
            "bash",
            [Path.Combine(sources, "build"), Path.Combine(sources, "peer.c++"), "bench.capnp", "rpc-test.capnp"]
        );
        var errors = await build.StandardError.ReadToEndAsync();
        await build.WaitForExitAsync();
        Assert.SkipWhen(build.ExitCode == CannotBuild, errors.Trim());
        Assert.True(build.ExitCode == 0, errors);
        return (await build.StandardOutput.ReadToEndAsync()).Trim();
    }
}
