using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Members;

/// <summary>The majority of a cluster is lost, and one survivor has the data.</summary>
[Long]
public class RecoverTests
{
    [Fact]
    public async Task A_new_cluster_continues_with_the_survivors_state()
    {
        using var trio = await Trio.StartAsync();
        var (survivor, lost, old) = (trio.Nodes[0], trio.Nodes[1], trio.Nodes[2]);
        await WriteAsync(survivor);
        await trio.ConvergedAsync();
        var content = await ContentAsync(survivor);
        old.Kill();
        lost.Kill();
        Directory.Delete(lost.Data, recursive: true);
        string[] recover = ["recover", "--data", survivor.Data];
        (await Ww.RunAsync([.. recover, "--yes"])).Refused(1, "another process uses it");
        await Patience.Until(
            () => Task.FromResult(survivor.Log.ToString()),
            log => log.Contains("2 of 3 voters must be up to elect one; start them again with the data folders", StringComparison.Ordinal),
            "the survivor to say what it lacks"
        );
        survivor.Kill();

        Assert.Contains("nothing was changed", await DeclineAsync(recover), StringComparison.Ordinal);
        var done = (await Ww.RunAsync([.. recover, "--yes"])).Succeeded();
        Assert.Contains("Continue only if at least 2 of the 3 voters are lost permanently", done.Output, StringComparison.Ordinal);
        await survivor.StartAsync();
        await LedAsync(survivor, voters: 1);
        Assert.Equal(content, await ContentAsync(survivor));

        await lost.StartAsync(survivor.Address);
        await LedAsync(survivor, voters: 2);
        await WriteAsync(lost);
        // A node that still has data of the old cluster reports this in its log, because the data cannot be merged.
        await old.StartAsync(survivor.Address);
        await Patience.Until(
            () => Task.FromResult(old.Log.ToString()),
            log => log.Contains("The cluster continues without it", StringComparison.Ordinal),
            "the old member to say why it is not admitted"
        );
        Assert.Equal(2, (await survivor.StatusAsync())!.Voters.Length);
        var advice = await Patience.Until(
            () => Ww.RunAsync("health", "--cluster", "--join", old.Address),
            static ran => ran.Output.Contains("a recovered cluster has replaced", StringComparison.Ordinal),
            "the advice of the old member"
        );
        Assert.DoesNotContain("Remedy: start", advice.Output, StringComparison.Ordinal);
        old.Kill();
        Directory.Delete(old.Data, recursive: true);
        await old.StartAsync(survivor.Address);
        await LedAsync(survivor, voters: 3);
        await trio.ConvergedAsync();
    }

    [Fact]
    public async Task A_folder_without_a_log_is_refused()
    {
        using var folder = new Folder();
        (await Ww.RunAsync("recover", "--data", folder.FullPath, "--yes")).Refused(1, "it contains no log to recover");
        (await Ww.RunAsync("recover", "--data", Path.Combine(folder.FullPath, "missing"), "--yes")).Refused(4, "missing");
    }

    private static Task<Protocol.GroupStatus?> LedAsync(WwNode node, int voters) =>
        Patience.Until(
            node.StatusAsync,
            status => status is { } known && known.Leader != default && known.Voters.Length == voters,
            $"{voters} voters and a leader"
        );

    private static async Task<string> ContentAsync(WwNode node) =>
        (await Ww.RunAsync("queue", "peek", "kept", "--json", "--count", "10", "--join", node.Address)).Succeeded().Output;

    private static async Task WriteAsync(WwNode node)
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync(
            [node.Address],
            WetwareClientOptions.Default with
            {
                Timeout = Patience.Limit,
            },
            limit
        );
        var queue = await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.CreateQueue("kept", QueueOptions.Default), limit);
        for (byte i = 0; i < 10; i++)
        {
            await client.Session.Queues.Commands.ExecuteAsync(
                QueueCommand.Transact(QueueOperation.Enqueue(queue.Queue, new[] { i })),
                limit
            );
        }
    }

    /// <summary>Runs a command and does not answer its confirmation prompt.</summary>
    private static async Task<string> DeclineAsync(string[] command)
    {
        var start = Ww.StartInfo(command);
        start.RedirectStandardInput = true;
        using var process = Ww.Start(start);
        process.StandardInput.Close();
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await Patience.For(Task.WhenAll(output, error), "the end without an answer");
        return await error;
    }
}
