using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Wetware.Client;
using Wetware.Host.Services.Processes;
using Wetware.Host.Tests.Processes;
using Wetware.Linearizability;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>The module in Roms/Raft.</summary>
[Long]
public class RaftRomTests
{
    private readonly Recorder<MapCall<string, string>, object?> _history = new();
    private int _puts;

    [Fact]
    public async Task Its_consensus_keeps_the_guarantees_on_a_hostile_network()
    {
        await using var host = new ProcessHost(Roms.On("wasmtime"));
        using var error = new MemoryStream();
        using var process = await host.Processes.StartAsync(
            Roms.Load("raft-simulation"),
            new ProcessRequest($"{Property.Seed()}", "10") { Error = error }
        );
        Assert.True((await process.WaitAsync()).ExitCode == 0, Encoding.UTF8.GetString(error.ToArray()));
    }

    [Fact]
    public async Task Its_consensus_passes_the_scenario_files_of_the_nodes_own()
    {
        var folder = Conformance.Require("raft");
        var files = Directory
            .GetFiles(folder, "*.txt", SearchOption.AllDirectories)
            .Select(path => $"\f{path}\n{File.ReadAllText(path)}")
            .ToList();
        var generated = Path.Combine(folder, "generated.tar.gz");
        using var archive = File.Exists(generated)
            ? new TarReader(new GZipStream(File.OpenRead(generated), CompressionMode.Decompress))
            : null;
        while (archive is not null && await archive.GetNextEntryAsync() is { } entry)
        {
            files.AddRange(entry.DataStream is { } text ? [$"\f{entry.Name}\n{await new StreamReader(text).ReadToEndAsync()}"] : []);
        }

        await using var host = new ProcessHost(Roms.On("wasmtime"));
        using var output = new MemoryStream();
        var request = new ProcessRequest { Input = new MemoryStream(Encoding.UTF8.GetBytes(string.Concat(files))), Output = output };
        using var process = await host.Processes.StartAsync(Roms.Load("raft-simulation"), request);
        await process.WaitAsync();
        var lines = Encoding.UTF8.GetString(output.ToArray()).TrimEnd().Split('\n');
        Assert.All(lines, static line => Assert.Matches(": [1-9][0-9]* cases match$", line));
        Assert.Equal(files.Count, lines.Length);
    }

    [Theory]
    [InlineData("channels")]
    [InlineData("topics")]
    public async Task Clients_see_a_linearizable_store_while_the_leader_is_killed(string transport)
    {
        await using var cluster = await ClusterSteps.MeetAsync(3);
        using var group = await Dialogue.StartAsync(cluster.Nodes[0], "raft", "start", "3", transport);
        string[] started = [await group.ReadAsync(), await group.ReadAsync(), await group.ReadAsync()];
        Assert.Equal(cluster.Nodes.Select(node => $"started /{node.Peer}/raft/0.1.0").Order(), started.Order());
        Assert.Equal(0u, (await group.Process.WaitAsync()).ExitCode);
        var clients = await Task.WhenAll(cluster.Nodes.Select(_ => Dialogue.StartAsync(cluster.Nodes[0], "raft", "shell")));
        await Task.WhenAll(clients.Select(WorkAsync));

        string? leader = null;
        await Dialogue.UntilAsync(async () =>
        {
            using var status = await Dialogue.StartAsync(cluster.Nodes[0], "raft", "status");
            string[] lines = [await status.ReadAsync(), await status.ReadAsync(), await status.ReadAsync()];
            return (leader = Array.Find(lines, static line => line.Split(' ')[1] == "leader")?.Split(' ')[0]) is not null;
        });
        using var member = await cluster.Nodes[0].Session.Anchors.LoadAsync(leader!);
        await Task.WhenAll([.. clients.Select(WorkAsync), member.Process!.KillAsync()]);
        Assert.All(await Task.WhenAll(clients.Select(WorkAsync)), static answered => Assert.True(answered > 0));
        Model.Map<string, string>(missing: "").Check(_history.ToHistory()).EnsureLinearizable();
    }

    private async Task<int> WorkAsync(Dialogue client, int number)
    {
        var answered = 0;
        for (var i = 0; i < 12; i++)
        {
            var (key, value) = ($"{i % 3}", (i + number) % 2 == 0 ? $"{Interlocked.Increment(ref _puts)}" : null);
            var call = _history.Begin(number, value is null ? MapCall<string, string>.Get(key) : MapCall<string, string>.Put(key, value));
            if (await client.AskAsync(value is null ? $"get {key}" : $"put {key} {value}") is ['o', 'k', ' ', .. var result])
            {
                answered++;
                call.Complete(result);
            }
        }

        return answered;
    }
}
