using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.Bench.Rpc;

/// <summary>An RPC implementation, as a program with the commands <c>server ADDR</c> and <c>client ADDR LOAD</c>.</summary>
/// <param name="Command">The program and its first arguments.</param>
internal sealed record Peer(string[] Command)
{
    /// <summary>The arguments that make this client warm up for as long as the implementation with which it is compared.</summary>
    public string[] WarmUp { get; init; } = [];

    /// <summary>This program.</summary>
    public static Peer Ours => new([.. Child.Self, "rpc"]);

    /// <summary>The C++ implementation, compiled if necessary. If that fails, prints a note and returns null.</summary>
    public static Peer? BuildCpp() =>
        Capnp.Rival.Build("bench/Rpc/Cpp/peer.c++", "bench.capnp", "rpc-test.capnp") is { } path
            ? new([path]) { WarmUp = ["warm", $"{Loads.WarmUpTime.TotalSeconds}"] }
            : null;

    /// <summary>Builds the Orleans implementation in a folder. If that fails, prints a note and returns null.</summary>
    public static Peer? BuildOrleans(string folder)
    {
        var source = Path.Combine(folder, "PingGrain.cs");
        using var text = new StreamReader(typeof(Peer).Assembly.GetManifestResourceStream(Path.GetFileName(source))!);
        File.WriteAllText(source, text.ReadToEnd());
        var output = Path.Combine(folder, "out");
        if (ChildProcess.Run("dotnet", ["build", source, "-c", "Release", "-o", output, "-v", "q", "-nologo"], Pipes.None).Code != 0)
        {
            Console.WriteLine("Orleans: skipped, it needs the SDK and a package source");
            return null;
        }

        return new(["dotnet", Path.Combine(output, "PingGrain.dll")]);
    }

    /// <summary>The same program on the first core only, where the system can do that.</summary>
    public Peer Pinned() => File.Exists("/usr/bin/taskset") ? this with { Command = ["taskset", "-c", "0", .. Command] } : this;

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

            using var client = Start(["client", address, .. WarmUp, .. load]);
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
        string[] all = [.. Command, .. arguments];
        return ChildProcess.Start(all[0], all[1..], Pipes.Output);
    }
}
