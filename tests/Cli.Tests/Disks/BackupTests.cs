using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Disks;

[Long]
public sealed class BackupTests : IDisposable
{
    private const int Messages = 40;

    private readonly Folder _folder = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private bool HasPartial => Directory.EnumerateFiles(_folder.FullPath, "*.partial").Any();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_of_a_running_node_becomes_a_new_cluster_with_the_same_state()
    {
        var backup = _folder.File("state.backup");
        using var old = new WwNode("old", _folder.FullPath);
        await old.StartAsync();
        await FillAsync(old);
        var told = (await Ww.RunAsync("backup", backup, "--join", old.Address)).Succeeded();
        Assert.Contains($"bytes in {backup}", told.Output, StringComparison.Ordinal);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(backup) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        var before = await ContentAsync(old);
        old.Kill();

        Assert.EndsWith("sound\n", (await Ww.RunAsync("verify", backup)).Succeeded().Output, StringComparison.Ordinal);
        using var fresh = new WwNode("fresh", _folder.FullPath);
        (await Ww.RunUnderAsync(["sh", "-c", "cat \"$0\" | \"$@\"", backup], "restore", "-", "--data", fresh.Data)).Succeeded();
        await fresh.StartAsync();
        Assert.Equal(before, await ContentAsync(fresh));
        Assert.NotEqual(old.Peer, fresh.Peer);
        var again = await Ww.RunAsync("restore", backup, "--data", fresh.Data);
        Assert.Equal(ExitCode.Failure, again.Code);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_interrupted_backup_continues_in_a_pipe_and_in_a_file(int groups)
    {
        var (piped, backup) = (_folder.File("piped"), _folder.File("state.backup"));
        using var node = new WwNode("node", _folder.FullPath);
        await node.StartAsync();
        await FillAsync(node, bytesEach: 50_000);
        if (groups > 1)
        {
            (await Ww.RunAsync("group", "grow", $"{groups}", "--join", node.Address)).Succeeded();
        }

        var cut = await PipeAsync("| head -c 700001 >");
        Assert.Equal(ExitCode.Failure, cut.Code);
        var id = cut.Error.Split("--resume ")[1].Split(':')[0];
        File.Copy(piped, $"{backup}.{id}.partial");
        await FillAsync(node, bytesEach: 1);
        if (groups == 1)
        {
            node.Kill();
            await node.StartAsync();
        }

        (await PipeAsync(">>", "--resume", "1234:700001")).Refused(ExitCode.Failure, "does not have the backup");
        (await PipeAsync(">>", "--resume", $"{id}:700001")).Succeeded();
        var told = (await Ww.RunAsync("backup", backup, "--join", node.Address)).Succeeded();
        Assert.Matches(@"continuing after \d{6} ", told.Error);
        Assert.Equal(await File.ReadAllBytesAsync(piped, Limit), await File.ReadAllBytesAsync(backup, Limit));
        Assert.False(HasPartial);

        Task<Ended> PipeAsync(string to, params string[] more) =>
            Ww.RunUnderAsync(
                ["bash", "-o", "pipefail", "-c", $"\"$@\" {to} \"$0\"", piped],
                ["backup", "-", "--join", node.Address, .. more]
            );
    }

    [Fact]
    public async Task A_backup_goes_on_through_another_node()
    {
        var backup = _folder.File("state.backup");
        using var trio = await Trio.StartAsync(
            new Dictionary<string, string>(StringComparer.Ordinal) { ["WW_SNAPSHOT_BYTES_PER_SECOND"] = "1MiB" }
        );
        await FillAsync(trio.Nodes[0], bytesEach: 100_000);
        var running = Ww.RunAsync(["backup", backup, .. trio.Join]);
        await Patience.Until(() => Task.FromResult(HasPartial || running.IsCompleted), static has => has, "the copy");
        trio.Nodes[0].Kill();
        (await running).Succeeded();
    }

    [Fact]
    public async Task Damage_is_found_in_a_backup_and_in_a_data_folder_and_neither_is_changed()
    {
        var backup = _folder.File("state.backup");
        using var node = new WwNode("node", _folder.FullPath);
        await node.StartAsync();
        await FillAsync(node);
        (await Ww.RunAsync("backup", backup, "--join", node.Address)).Succeeded();
        var busy = await Ww.RunAsync("verify", node.Data);
        Assert.Contains("in use by another process", busy.Output, StringComparison.Ordinal);
        node.Kill();
        var files = Directory.GetFiles(node.Data, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.GetLastWriteTimeUtc);
        (await Ww.RunAsync("verify", node.Data)).Succeeded();
        Assert.Equal(
            files,
            Directory.GetFiles(node.Data, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.GetLastWriteTimeUtc)
        );

        var bytes = await File.ReadAllBytesAsync(backup, Limit);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(backup, bytes, Limit);
        var damaged = await Ww.RunAsync("verify", backup);
        Assert.Equal(ExitCode.Failure, damaged.Code);
        Assert.Contains("is damaged in chunk", damaged.Output, StringComparison.Ordinal);
        var refused = await Ww.RunAsync("restore", backup, "--data", _folder.File("new"));
        Assert.Equal(ExitCode.Failure, refused.Code);
        Assert.False(Directory.Exists(_folder.File("new")));
    }

    private static async Task FillAsync(WwNode node, int bytesEach = 10_000)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var queues = client.Session.Queues;
        var queue = (await queues.Commands.ExecuteAsync(QueueCommand.CreateQueue("t", QueueOptions.Default), Limit)).Queue;
        for (var i = 0; i < Messages; i++)
        {
            await queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[bytesEach])), Limit);
        }
    }

    private static async Task<string> ContentAsync(WwNode node) =>
        (await Ww.RunAsync("queue", "peek", "t", "--json", "--count", $"{Messages}", "--join", node.Address)).Succeeded().Output;
}
