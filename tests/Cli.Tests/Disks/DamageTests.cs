using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Disks;

[Long]
public sealed class DamageTests
{
    private const int SectorBytes = 4096;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_damaged_middle_of_a_log_is_named_and_fetched_from_the_other_members()
    {
        using var trio = await Trio.StartAsync();
        var leader = await trio.LeaderAsync();
        var victim = trio.Nodes.First(node => node != leader);
        await using (var client = await WetwareClient.ConnectAsync([leader.Address], WetwareClientOptions.Default, Limit))
        {
            var queues = client.Session.Queues;
            var queue = (await queues.Commands.ExecuteAsync(QueueCommand.CreateQueue("t", QueueOptions.Default), Limit)).Queue;
            for (var i = 0; i < 100; i++)
            {
                await queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[1000])), Limit);
            }
        }

        await trio.ConvergedAsync();
        victim.Kill();
        await DamageAsync(victim);
        var verified = await Ww.RunAsync("verify", victim.Data);
        Assert.Equal(ExitCode.Failure, verified.Code);
        Assert.Contains("the other members send them again", verified.Output, StringComparison.Ordinal);

        await victim.StartAsync();
        await victim.Log.FirstAsync(static line => line.Contains("entries of the log are damaged", StringComparison.Ordinal), "the damage");
        await trio.ConvergedAsync();
    }

    [Fact]
    public async Task A_node_that_cannot_read_its_log_any_more_repairs_it_and_goes_on()
    {
        // The leader must stay the leader on a busy host: another one would send the missing entries from its own log.
        using var trio = await Trio.StartAsync(
            new Dictionary<string, string>(StringComparer.Ordinal) { ["WW_ELECTION_TICKS"] = "40", ["WW_SCRUB_INTERVAL"] = "0s" }
        );
        var leader = await trio.LeaderAsync();
        var late = trio.Nodes.First(node => node != leader);
        late.Kill();
        await using (var client = await WetwareClient.ConnectAsync([leader.Address], WetwareClientOptions.Default, Limit))
        {
            var queue = await client.Session.Queues.OpenAsync("t", cancellationToken: Limit);
            for (var i = 0; i < 60; i++)
            {
                // More than the log keeps in memory, so that the leader must read the missing entries from disk.
                await queue.PublishAsync(new byte[200_000], cancellationToken: Limit);
            }
        }

        await DamageAsync(leader);
        await late.StartAsync();
        await leader.Log.FirstAsync(static line => line.Contains("restarts to repair its log", StringComparison.Ordinal), "the repair");
        await trio.ConvergedAsync();
        Assert.True(leader.IsRunning);
    }

    /// <summary>Removes some batches from the older half of the log, which is not in memory, with their records and frames.</summary>
    private static async Task DamageAsync(WwNode node)
    {
        var segment = Directory.GetFiles(Path.Combine(node.Data, "log"), "*.log").Order(StringComparer.Ordinal).Last(IsWritten);
        await using var file = new FileStream(segment, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        await file.ReadExactlyAsync(bytes, Limit);
        var written = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) / SectorBytes;
        Assert.True(written > 100, $"{written} sectors are written");
        var damage = new byte[6 * SectorBytes];
        new Random(1).NextBytes(damage);
        file.Position = (long)written / 4 * SectorBytes;
        await file.WriteAsync(damage, Limit);
    }

    private static bool IsWritten(string segment)
    {
        using var file = File.OpenRead(segment);
        var start = new byte[4 * SectorBytes];
        file.ReadExactly(start);
        return start.AsSpan(SectorBytes).ContainsAnyExcept((byte)0);
    }
}
