using Wetware.Cli.Tests.Programs;
using Wetware.Host;

namespace Wetware.Cli.Tests.Roms;

/// <summary>What <c>ww</c> reports when a program cannot run on a node.</summary>
[Long]
public sealed class ProgramStartTests : IDisposable
{
    private static readonly string s_worker = Path.Combine(AppContext.BaseDirectory, "worker.wasm");

    private readonly Folder _folder = new();
    private readonly WwNode _node;

    public ProgramStartTests() => _node = new("full", _folder.FullPath);

    public void Dispose()
    {
        _node.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_detached_program_that_fails_at_once_fails_the_command()
    {
        await _node.StartAsync();
        foreach (var policy in (string[])["always", "never"])
        {
            string[] exec = ["exec", "--join", _node.Address, "--detach", "--restart", policy, "--name"];
            await ExpectAsync(1, "exited with code 7", [.. exec, "bad-" + policy, s_worker, "exit", "7"]);
            Assert.Equal(0, (await Ww.RunAsync([.. exec, "good-" + policy, s_worker, "exit", "0"])).Code);
        }
    }

    [Fact]
    public async Task A_query_skips_a_lean_node_and_no_command_waits_for_it()
    {
        await _node.StartAsync();
        await using var lean = await WetwareRuntime.StartAsync(
            new()
            {
                DataFolder = _folder.File("lean"),
                Join = [_node.Address],
                Votes = false,
            }
        );
        string[] exec = ["exec", "--join", _node.Address, s_worker, "exit", "0"];
        await Patience.Until(
            () => Ww.RunAsync("anchor", "ls", "--join", _node.Address),
            static ran => ran.OutputLines.Count == 2,
            "both nodes"
        );

        await ExpectAsync(0, "skipped", [.. exec, "--on", "WHERE x!=y"]);
        await ExpectAsync(1, "no peer that runs programs", [.. exec, "--on", $"WHERE peer={lean.Peer}"]);
        Assert.Equal(2, (await Ww.RunAsync([.. exec, "--on", "", "--detach", "--restart", "never"])).Succeeded().OutputLines.Count);
        await ExpectAsync(1, "lacks the programs module", [.. exec, "--at", $"/{lean.Peer}", "--detach", "--name", "bound"]);

        await lean.StopAsync();
        await Patience.Until(
            () => Ww.RunAsync("anchor", "ls", "--join", _node.Address),
            static ran => ran.OutputLines.Count == 1,
            "one node"
        );
        await ExpectAsync(1, "its node is down", "program", "restart", "bound", "--join", _node.Address, "--timeout", "1h");
    }

    private static async Task ExpectAsync(int code, string error, params string[] arguments)
    {
        var ran = await Ww.RunAsync(arguments);
        Assert.True(ran.Code == code && ran.Error.Contains(error, StringComparison.Ordinal), $"{ran.Code}: {ran.Error}");
    }
}
