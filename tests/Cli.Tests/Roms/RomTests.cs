using System.Globalization;
using System.Text.Json;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Roms;

/// <summary>Programs that are run, listed and killed from the command line. Their sources are in Host.Tests and in samples/Guest.</summary>
[Long]
public sealed class RomTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly WwNode _node;

    public RomTests() => _node = new WwNode("node", _folder.FullPath);

    public void Dispose()
    {
        _node.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_program_runs_here_without_a_cluster()
    {
        var worker = Rom("worker");
        Assert.Equal(
            ["a", "-b", "fine"],
            (await Ww.RunAsync("run", "--env", "MOOD=fine", worker, "--", "args", "a", "-b")).Succeeded().OutputLines
        );
        Assert.Equal(42, (await Ww.RunAsync("run", "--engine", "managed", worker, "exit", "42")).Code);
        Assert.Equal(255, (await Ww.RunAsync("run", "--engine", "managed", worker, "exit", "256")).Code);
        (await Ww.RunAsync("run", "--engine", "v8", worker)).Refused(2, "there is no engine 'v8'; use wasmtime or managed");
        (await Ww.RunAsync("run", worker, "trap")).Refused(134, "the program trapped: unreachable");
        (await Ww.RunAsync("run", _folder.File("absent.wasm"))).Refused(4, "absent.wasm does not exist");
        (await Ww.RunAsync("run", _folder.FullPath)).Refused(1, "is a folder, not a file");
        await using (var huge = File.Create(_folder.File("huge.wasm")))
        {
            huge.SetLength(65 << 20);
        }

        (await Ww.RunAsync("run", _folder.File("huge.wasm"))).Refused(1, "a program has at most 64 MiB");
        (await Ww.RunAsync("run", "--env", "MOOD", worker)).Refused(2, "--env must be NAME=value, not 'MOOD'");
    }

    [Theory]
    [InlineData("wasmtime")]
    [InlineData("managed")]
    public async Task Legacy_exceptions_run_and_a_refused_module_gets_advice_that_helps(string engine)
    {
        // A _start with an empty try; a shared memory; an atomic fence; a module that ends early.
        const string Start = "01040160000003020100070A01065F737461727400000A07010500";
        (await RunAsync(Start + "06400B0B")).Succeeded();
        (await RunAsync(Start + "06400B0B", "--processes-wasm-version", "2")).Refused(1, "it needs --processes-wasm-version 3");
        (await RunAsync("050401030101")).Refused(1, "no engine has threads");
        (await RunAsync(Start + "FE03000B")).Refused(1, "no engine has threads");
        Assert.DoesNotContain("--engine", (await RunAsync(Start)).Error, StringComparison.Ordinal);

        async Task<Ended> RunAsync(string sections, params string[] options)
        {
            var file = _folder.File("module.wasm");
            await File.WriteAllBytesAsync(file, Convert.FromHexString("0061736D01000000" + sections));
            return await Ww.RunAsync(["run", "--engine", engine, .. options, file]);
        }
    }

    [Fact]
    public async Task A_program_ends_when_its_reader_leaves_and_at_its_time_limit_if_the_reader_stalls()
    {
        using var unread = Ww.Start(Ww.StartInfo(["run", "--processes-wall-time-max", "300ms", Rom("worker"), "flood", "1000000"]));
        using var left = Ww.Start(Ww.StartInfo(["run", Rom("worker"), "flood", "1000000"]));
        left.StandardOutput.Close();
        await Task.WhenAll(unread.WaitForExitAsync(CancellationToken.None), left.WaitForExitAsync(CancellationToken.None))
            .WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
        Assert.Equal((134, OperatingSystem.IsWindows() ? 0 : 141), (unread.ExitCode, left.ExitCode));
    }

    [Fact]
    public async Task A_program_runs_on_a_node_with_its_session_and_is_listed_and_killed()
    {
        await _node.StartAsync();
        string[] join = ["--join", _node.Address];
        foreach (var command in (string[])["run", "exec"])
        {
            var family = (await Ww.RunAsync([command, .. join, "--grant", "view", "--grant", "processes", Rom("family"), "one"]))
                .Succeeded()
                .OutputLines;
            Assert.Equal(["argument one", "holds view", "holds executor"], family.Skip(1).Take(3));
            Assert.Equal("it exited with 5", family[^1]);
        }

        Assert.Equal(2, (await Ww.RunAsync(["exec", .. join, Rom("family"), "alone"])).Succeeded().OutputLines.Count);
        (await Ww.RunAsync(["exec", .. join, "--grant", "consensus", Rom("family")])).Refused(1, "this session does not hold 'consensus'");

        var some = await Ww.RunAsync(["exec", .. join, "--on", "LIMIT 1", Rom("worker"), "args", "hello"]);
        Assert.EndsWith("  hello", Assert.Single(some.Succeeded().OutputLines), StringComparison.Ordinal);
        (await Ww.RunAsync(["exec", .. join, "--on", "WHERE region=nowhere", Rom("worker"), "args"])).Refused(4, "selects no peer");
        (await Ww.RunAsync(["kill", .. join, "77"])).Refused(4, "there is no process 77");

        using var spinning = Ww.Start(Ww.StartInfo(["exec", .. join, Rom("worker"), "spin"]));
        Assert.Equal(
            "spinning",
            await Patience.For(spinning.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask(), "the program to begin")
        );
        using var listed = JsonDocument.Parse(Assert.Single((await Ww.RunAsync(["ps", .. join, "--json"])).Succeeded().OutputLines));
        var pid = listed.RootElement.GetProperty("pid").GetUInt32().ToString(CultureInfo.InvariantCulture);
        (await Ww.RunAsync(["kill", .. join, pid])).Succeeded();
        await spinning
            .WaitForExitAsync(TestContext.Current.CancellationToken)
            .WaitAsync(Patience.Limit, TestContext.Current.CancellationToken);
        Assert.Equal(137, spinning.ExitCode);
        Assert.Empty((await Ww.RunAsync(["ps", .. join, "--json"])).Succeeded().OutputLines);
    }

    private static string Rom(string name) => Path.Combine(AppContext.BaseDirectory, name + ".wasm");
}
