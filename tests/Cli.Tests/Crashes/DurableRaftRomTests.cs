using System.Collections.Concurrent;
using System.Text.Json;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>The module in Roms/Raft, on nodes that are killed.</summary>
[Long]
public sealed class DurableRaftRomTests
{
    private static readonly string s_rom = Path.Combine(AppContext.BaseDirectory, "raft.wasm");

    private readonly ConcurrentQueue<string> _history = new();
    private int _calls;
    private int _answers;

    [Fact]
    public async Task Its_history_is_linearizable_while_each_node_is_killed_in_turn_and_then_all()
    {
        using var cluster = await Trio.StartAsync();
        using var folder = new Folder();
        using var stop = new CancellationTokenSource();
        Assert.EndsWith(
            "run: ww run --grant anchors,channels,detach raft.wasm start\n",
            (await Ww.RunAsync("run", s_rom, "start")).Error,
            StringComparison.Ordinal
        );
        await AskAsync(cluster, "start");
        await AskAsync(cluster, "put", "first", "kept");
        var clients = Task.WhenAll(WorkAsync(cluster, stop.Token), WorkAsync(cluster, stop.Token));
        try
        {
            await ProgressAsync();
            foreach (var node in cluster.Nodes)
            {
                node.Kill();
                await ProgressAsync();
                await node.StartAsync();
            }

            await ProgressAsync();
            Assert.All(cluster.Nodes, static node => node.Kill());
            await Task.WhenAll(cluster.Nodes.Select(static node => node.StartAsync()));
            await ProgressAsync();
        }
        finally
        {
            await stop.CancelAsync();
            await clients;
        }

        Assert.Equal("kept\n", await AskAsync(cluster, "get", "first"));
        var file = Path.Combine(folder.FullPath, "history.jsonl");
        await File.WriteAllLinesAsync(file, _history);
        TestContext.Current.TestOutputHelper!.WriteLine((await Ww.RunAsync("check", file, "--model", "map")).Succeeded().Output);
    }

    [Theory]
    [InlineData("channels", "")]
    [InlineData("topics", ",pubsub")]
    public async Task Without_the_grant_to_detach_the_group_lives_as_long_as_its_starter(string transport, string grant)
    {
        using var cluster = await Trio.StartAsync();
        string[] start =
        [
            "run",
            "--join",
            cluster.Nodes[0].Address,
            "--grant",
            "anchors,channels,processes" + grant,
            s_rom,
            "start",
            "3",
            transport,
        ];
        using (var first = new WwWatch(start))
        {
            await first.SaysAsync("started", "");
            await AskAsync(cluster, "put", "a", "gone");
            Assert.Contains("already running", (await Ww.RunAsync(start)).Error, StringComparison.Ordinal);
            await first.InterruptAsync();
        }

        using var second = new WwWatch(start);
        await second.SaysAsync("started", "");
        Assert.Equal("\n", await AskAsync(cluster, "get", "a"));
        await AskAsync(cluster, "put", "a", "kept");
        cluster.Nodes[2].Kill();
        await second.SaysAsync("lost", cluster.Nodes[2].Peer);
        Assert.Equal("kept\n", await AskAsync(cluster, "get", "a"));
    }

    [Fact]
    public async Task Members_are_replaced_on_their_own_node_and_on_another()
    {
        using var cluster = await Trio.StartAsync();
        using var folder = new Folder();
        var (damaged, dead) = (cluster.Nodes[1], cluster.Nodes[2]);
        await AskAsync(cluster, "start");
        await AskAsync(cluster, "put", "first", "kept");
        await AskAsync(cluster, "upgrade");

        damaged.Kill();
        await File.WriteAllTextAsync(
            Directory.GetFiles(Path.Combine(damaged.Data, "programs"), "log", SearchOption.AllDirectories).Single(),
            "damaged"
        );
        await damaged.StartAsync();
        await AskAsync(cluster, "replace", damaged.Peer, damaged.Peer);

        using var spare = new WwNode("four", folder.FullPath, damaged.Address);
        await spare.StartAsync();
        dead.Kill();
        await AskAsync(cluster, "replace", dead.Peer);
        await AskAsync(cluster, "remove", cluster.Nodes[0].Peer);
        Assert.Equal("kept\n", await AskAsync(cluster, "get", "first"));
        Assert.Equal(
            new[] { damaged.Peer, spare.Peer }.Order(),
            (await AskAsync(cluster, "status")).TrimEnd().Split('\n').Select(static line => line.Split('/')[1]).Order()
        );
    }

    [Theory]
    [InlineData("channels")]
    [InlineData("topics")]
    public async Task The_group_continues_from_one_survivor(string transport)
    {
        using var cluster = await Trio.StartAsync();
        var survivor = cluster.Nodes[0];
        (await RunAsync("start", "3", transport)).Succeeded();
        (await RunAsync("put", "first", "kept")).Succeeded();
        await Patience.Until(
            () => RunAsync("status"),
            static status => status.OutputLines.Count(static line => line.Contains("keys 1")) == 3,
            "the put"
        );
        Assert.Contains("needs no recovery", (await RunAsync("recover")).Error, StringComparison.Ordinal);

        Assert.All(cluster.Nodes, static node => node.Kill());
        (await Ww.RunAsync("recover", "--data", survivor.Data, "--yes")).Succeeded();
        await survivor.StartAsync();
        Assert.Contains("nothing was changed", (await RunAsync("recover")).Error, StringComparison.Ordinal);
        (await RunAsync("recover", survivor.Peer, "confirm")).Succeeded();

        Directory.Delete(cluster.Nodes[1].Data, recursive: true);
        await cluster.Nodes[1].StartAsync(survivor.Address);
        await Patience.Until(
            () => Ww.RunAsync("ls", "--join", survivor.Address),
            static nodes => nodes.OutputLines.Count == 2,
            "the new node"
        );
        (await RunAsync("add", cluster.Nodes[1].Peer)).Succeeded();
        Assert.Equal("kept\n", (await RunAsync("get", "first")).Output);

        Task<Ended> RunAsync(params string[] command) =>
            Ww.RunAsync(["run", "--join", survivor.Address, "--grant", "anchors,channels,detach,pubsub", s_rom, .. command]);
    }

    private static async Task<string> AskAsync(Trio cluster, params string[] command) =>
        (await Ww.RunAsync(["run", .. cluster.Join, "--grant", "anchors,channels,detach", s_rom, .. command])).Succeeded().Output;

    private Task<int> ProgressAsync()
    {
        var goal = Volatile.Read(ref _answers) + 60;
        return Patience.Until(() => Task.FromResult(Volatile.Read(ref _answers)), answers => answers >= goal, "further answers");
    }

    /// <summary>Sends commands through a shell, and starts another after a failure. A call without an answer stays open in the history.</summary>
    private async Task WorkAsync(Trio cluster, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var start = Ww.StartInfo(["run", .. cluster.Join, "--grant", "anchors", s_rom, "shell"]);
            start.RedirectStandardInput = true;
            using var shell = Ww.Start(start);
            for (var isAnswered = true; isAnswered && !stop.IsCancellationRequested; )
            {
                var process = Interlocked.Increment(ref _calls);
                var (key, f, value) = ($"{process % 7}", process % 3 == 0 ? "put" : "get", process % 3 == 0 ? $"{process}" : null);
                _history.Enqueue(
                    JsonSerializer.Serialize(
                        new
                        {
                            process,
                            type = "invoke",
                            f,
                            key,
                            value,
                        }
                    )
                );
                await shell
                    .StandardInput.WriteLineAsync($"{f} {key} {value}".TrimEnd())
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var reply = await shell.StandardOutput.ReadLineAsync(CancellationToken.None);
                isAnswered = reply is ['o', 'k', ' ', ..];
                if (isAnswered)
                {
                    _history.Enqueue(
                        JsonSerializer.Serialize(
                            new
                            {
                                process,
                                type = "ok",
                                f,
                                key,
                                value = value ?? reply![3..],
                            }
                        )
                    );
                    Interlocked.Increment(ref _answers);
                }
            }

            shell.Kill();
        }
    }
}
