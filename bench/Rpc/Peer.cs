using System.Diagnostics;

namespace Wetware.Bench.Rpc;

/// <summary>
/// One of the two implementations, as a program with the commands <c>server ADDR</c> and <c>client ADDR LOAD</c>, pinned to one core.
/// </summary>
/// <param name="Command">The program and its first arguments.</param>
internal sealed record Peer(string[] Command)
{
    private static readonly bool s_canPin = File.Exists("/usr/bin/taskset");

    /// <summary>This program.</summary>
    public static Peer Ours => new([.. Child.Self, "rpc"]);

    /// <summary>The C++ implementation, compiled if necessary. Null, with a note, if that is not possible.</summary>
    public static Peer? BuildCpp() =>
        Capnp.Rival.Build("bench/Rpc/Cpp/peer.c++", "bench.capnp", "rpc-test.capnp") is { } path ? new([path]) : null;

    /// <summary>Runs a load with a new client against a new server.</summary>
    /// <returns>The line that the client prints.</returns>
    public async Task<string> RunAsync(string address, string[] load)
    {
        using var server = Start(["server", address]);
        try
        {
            var ready = await server.StandardOutput.ReadLineAsync();
            if (ready is null || !ready.StartsWith("ready", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"the server {string.Join(' ', Command)} does not start");
            }

            using var client = Start(["client", address, .. load]);
            var line = await client.StandardOutput.ReadToEndAsync();
            await client.WaitForExitAsync();
            return client.ExitCode == 0
                ? line.Trim()
                : throw new InvalidOperationException($"{string.Join(' ', Command)} {string.Join(' ', load)} failed");
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }

    private Process Start(string[] arguments)
    {
        string[] all = s_canPin ? ["taskset", "-c", "0", .. Command, .. arguments] : [.. Command, .. arguments];
        return Process.Start(new ProcessStartInfo(all[0], all[1..]) { RedirectStandardOutput = true, UseShellExecute = false })!;
    }
}
