using System.Runtime.ExceptionServices;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Cli.Tests.Disks;

/// <summary>Nodes with small disks of their own.</summary>
[Long]
public sealed class FullDiskTests : IDisposable
{
    private readonly Folder _folder = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_full_disk_refuses_commands_in_time_loses_nothing_and_ends_nothing()
    {
        using var disk = new SmallDisk(_folder.File("disk"));
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var commands = client.Session.Queues.Commands;
        var queue = (await commands.ExecuteAsync(QueueCommand.CreateQueue("t", QueueOptions.Default), Limit)).Queue;
        var request = new CrawlRequest(["http://127.0.0.1:1/a", "http://127.0.0.1:1/b"]) { Delay = TimeSpan.FromHours(1) };
        var crawl = await client.Session.Crawls.StartAsync(request, Limit);
        await (await client.Session.Queues.OpenPartitionedAsync("parts", 2, default, Limit)).PublishAsync(default, default, Limit);

        await PublishAsync(commands, queue);
        await disk.FillAsync(Limit);
        var (acknowledged, refusal) = await PublishUntilRefusedAsync(commands, queue);
        acknowledged++;
        Assert.Contains("no space", refusal, StringComparison.Ordinal);
        await client.Session.Crawls.CancelAsync(crawl, Limit);
        Assert.True(await client.Session.Crawls.StatusAsync(crawl, Limit) is { State: CrawlState.Cancelled, Waiting: 0 });
        await RefusesAsync(node, "refuses commands: no space is left on its disk");
        Assert.Contains(
            "this node stores no commands: no space is left on its disk",
            (await Ww.RunAsync("status", "--join", node.Address)).Succeeded().Output,
            StringComparison.Ordinal
        );
        var health = await Ww.RunAsync("health", "--join", node.Address);
        Assert.Equal((1, "refusing writes: this node stores no commands: no space is left on its disk\n"), (health.Code, health.Output));
        Assert.True(node.IsRunning);
        Assert.Equal(acknowledged, (await commands.QueryAsync(QueueQuery.Stats(queue), Limit)).Stats.Ready);

        (await Ww.RunAsync("queue", "sub", "t", "-n", "1", "--join", node.Address)).Succeeded();
        acknowledged--;

        // Consuming works even though the full disk has no space for this consumer's key.
        (await Ww.RunAsync("queue", "sub", "parts", "-n", "1", "--join", node.Address)).Succeeded();

        // The node has reserved enough disk space to restart.
        node.Kill();
        await node.StartAsync();
        Assert.Equal(acknowledged, (await commands.QueryAsync(QueueQuery.Stats(queue), Limit)).Stats.Ready);

        disk.MakeRoom();
        await Patience.Until(node.StatusAsync, static status => status is { Note: "" }, "the end of the note");
        await PublishAsync(commands, queue);
        node.Kill();
        await node.StartAsync();
        await using var again = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        Assert.Equal(acknowledged + 1, (await again.Session.Queues.Commands.QueryAsync(QueueQuery.Stats(queue), Limit)).Stats.Ready);
    }

    [Fact]
    public async Task Space_returns_to_a_disk_without_a_free_byte_while_a_queue_drains()
    {
        using var disk = new SmallDisk(_folder.File("disk"), megabytes: 600);
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var queue = await client.Session.Queues.OpenAsync("t", default, Limit);
        var reader = await client.Session.Queues.OpenReaderAsync(queue, "audit", default, Limit);
        for (var i = 0; i < 740; i++)
        {
            await queue.PublishAsync(new byte[200_000], default, Limit);
        }

        await reader.CommitAsync(0, null, Limit);
        using (var settled = await client.Session.OpenBackupAsync(0, Limit))
        {
            await settled.FinishAsync(Limit);
        }

        await disk.FillAsync(Limit, freeBytes: 0);
        await PublishUntilRefusedAsync(client.Session.Queues.Commands, queue.Id);
        await reader.CommitAsync(1, null, Limit);
        await foreach (var lease in queue.ConsumeAsync(null, Limit).Take(500))
        {
            await lease.AckAsync(Limit);
        }

        await Patience.Until(node.StatusAsync, static status => status is { Note: "" }, "room for new messages");
        await queue.PublishAsync(default, default, Limit);
    }

    [Fact]
    public async Task Three_nodes_accept_writes_again_after_a_fifth_of_their_data_is_purged()
    {
        const int DiskMegabytes = 700;
        var heap = new Dictionary<string, string>(StringComparer.Ordinal) { ["DOTNET_GCHeapHardLimit"] = "0xC000000" };
        using SmallDisk a = new(_folder.File("a"), DiskMegabytes),
            b = new(_folder.File("b"), DiskMegabytes),
            c = new(_folder.File("c"), DiskMegabytes);
        using var first = new WwNode("a", a.Path) { Environment = heap };
        await first.StartAsync();
        using WwNode second = new("b", b.Path, first.Address) { Environment = heap },
            third = new("c", c.Path, first.Address) { Environment = heap };
        await Task.WhenAll(second.StartAsync(), third.StartAsync());
        await Patience.Until(first.StatusAsync, static status => status is { Voters.Length: 3 }, "three voters");
        await using var client = await WetwareClient.ConnectAsync([first.Address], WetwareClientOptions.Default, Limit);
        var queues = await Task.WhenAll(
            Enumerable.Range(0, 5).Select(async i => await client.Session.Queues.OpenAsync($"q{i}", default, Limit))
        );
        var payload = System.Security.Cryptography.RandomNumberGenerator.GetBytes(50_000);
        var rounds = 0;
        while ((5L * rounds * payload.Length) >> 20 < DiskMegabytes * 2 / 3)
        {
            await Patience.Until(TryPublishAsync, static isAccepted => isAccepted, "room for two thirds of the disk");
        }

        while (await TryPublishAsync()) { }

        await queues[0].PurgeAsync(Limit);
        var purged = (await first.StatusAsync())!.Commit;
        await Patience.Until(second.StatusAsync, status => status?.Applied >= purged, "the purge on the second node");
        second.Kill();
        await second.StartAsync();

        // Half of the purged bytes.
        for (var left = rounds / 10; left > 0; left--)
        {
            await Patience.Until(TryPublishAsync, static isAccepted => isAccepted, "room for new messages");
        }

        foreach (var (node, queue) in new[] { first, second, third }.Zip(queues[1..]))
        {
            await Patience.Until(
                node.StatusAsync,
                static status => status?.Conditions.Any(static one => one.Kind == ConditionKind.LimitNear) == true,
                "a mere warning on each node"
            );
            await using var own = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
            var messages = (await own.Session.Queues.FindAsync(queue.Name, Limit)).ScanAsync(cancellationToken: Limit);
            Assert.Equal(rounds, await messages.CountAsync(message => message.Payload.Span.SequenceEqual(payload), Limit));
        }

        async Task<bool> TryPublishAsync()
        {
            try
            {
                // A full leader hands over. A command in flight can so have an unknown outcome, and its retry be refused.
                var transaction = client.Session.Queues.Transaction().WithIdempotencyKey($"round {rounds}");
                await queues.Aggregate(transaction, (all, queue) => all.Publish(queue, payload)).CommitAsync(Limit);
                rounds++;
                return true;
            }
            catch (WetwareException refusal)
                when (refusal is { Reason: FailureReason.Exhausted or FailureReason.OutcomeUnknown, InnerException: StorageException })
            {
                return false;
            }
        }
    }

    [Fact]
    public async Task A_file_that_did_not_fit_means_a_full_disk_even_if_the_room_returns_at_once()
    {
        using var disk = new SmallDisk(_folder.File("disk"), megabytes: 8);
        await disk.FillAsync(Limit, freeBytes: 0);
        var files = new DiskFileSystem(disk.Path);
        var thread = Thread.CurrentThread;
        AppDomain.CurrentDomain.FirstChanceException += MakeRoom;
        var failure = Record.Exception(() => files.Create("segment", 1 << 20));
        AppDomain.CurrentDomain.FirstChanceException -= MakeRoom;
        Assert.IsType<DiskFullException>(failure);
        Assert.Equal(8 << 20, files.FreeBytes);

        void MakeRoom(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Thread.CurrentThread == thread)
            {
                disk.MakeRoom();
            }
        }
    }

    [Fact]
    public async Task Removals_outlast_the_reserve_of_a_full_disk()
    {
        using var disk = new SmallDisk(_folder.File("disk"));
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var queue = await client.Session.Queues.OpenAsync("t", default, Limit);
        await disk.FillAsync(Limit, freeBytes: 1 << 20);
        var (count, _) = await PublishUntilRefusedAsync(client.Session.Queues.Commands, queue.Id);

        // Each deletion takes two sectors of the log segment.
        for (var i = 0; i < 10_000; i++)
        {
            await client.Session.Keys.DeleteAsync("absent", cancellationToken: Limit);
        }

        node.Kill();
        await node.StartAsync();
        Assert.Equal(count, (await queue.StatsAsync(Limit)).Ready);
    }

    [Theory]
    [InlineData(30, 1)]
    [InlineData(56, 1)]
    [InlineData(150, 1)]
    [InlineData(150, 5)]
    public async Task Acks_and_restarts_go_on_with_a_long_log_on_a_disk_without_a_free_byte(int megabytes, int groups)
    {
        const int Jobs = 6_000;
        using var disk = new SmallDisk(_folder.File("disk"), megabytes: 700);
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        await client.Session.Groups.GrowAsync(groups, 3, Patience.Limit, Limit);
        var kept = await client.Session.Queues.Placed(QueuePlacement.Spread).OpenPartitionedAsync("kept", groups, default, Limit);
        var jobs = await client.Session.Queues.OpenAsync("jobs", default, Limit);
        await jobs.PublishBatchAsync(new ReadOnlyMemory<byte>[Jobs], cancellationToken: Limit);
        for (var i = 0; i < 4 * megabytes; i++)
        {
            await kept.Partitions[i % groups].PublishAsync(new byte[256 << 10], default, Limit);
        }

        await disk.FillAsync(Limit, freeBytes: 0);

        // Each lease and each ack takes two sectors of the log.
        await AckAsync(Jobs - 1_500);
        for (var restart = 0; restart < 3; restart++)
        {
            node.Kill();
            await node.StartAsync();
            await AckAsync(500);
        }

        Assert.Equal(4 * megabytes, (await client.Session.Queues.ListAsync(Limit)).Sum(static queue => (int)queue.Stats.Ready));
        await Task.WhenAll(kept.Partitions.Select(part => part.PurgeAsync(Limit)));
        if (megabytes > 128)
        {
            await Patience.Until(node.StatusAsync, static status => status is { Note: "" }, "room for new messages");
        }

        async Task AckAsync(int count)
        {
            await foreach (var lease in jobs.ConsumeAsync(new() { Prefetch = 1 }, Limit).Take(count))
            {
                await lease.AckAsync(Limit);
            }
        }
    }

    [Fact]
    public async Task Dense_removals_go_on_although_a_snapshot_is_larger_than_a_segment()
    {
        using var disk = new SmallDisk(_folder.File("disk"), megabytes: 900);
        using var node = new WwNode("node", disk.Path);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        for (var batch = 0; batch < 100; batch++)
        {
            await CommitAsync(batch, static key => QueueOperation.Put(key, new byte[500]));
        }

        // A backup makes the node take its snapshot here. If one were due while the test fills the disk, the filling would take the
        // snapshot's space.
        using (var settled = await client.Session.OpenBackupAsync(0, Limit))
        {
            await settled.FinishAsync(Limit);
        }

        var log = new DirectoryInfo(Path.Combine(node.Data, "log"));
        await Patience.Until(() => Task.FromResult(log.GetFiles("ballast-state-*").Length), static count => count >= 10, "the ballast");
        await disk.FillAsync(Limit, freeBytes: 0);

        // Deletions of keys that do not exist fill the log several times, and free nothing.
        for (var batch = 500; batch >= 0; batch--)
        {
            await CommitAsync(batch, QueueOperation.Delete);
            if (batch == 300)
            {
                node.Kill();
                await node.StartAsync();
            }
        }

        await Patience.Until(node.StatusAsync, static status => status is { Note: "" }, "room for new keys");

        async Task CommitAsync(int batch, Func<ReadOnlyMemory<byte>, QueueOperation> operation)
        {
            var keys = Enumerable
                .Range(1_000 * batch, 1_000)
                .Select(static i => System.Text.Encoding.ASCII.GetBytes($"{i:d6}".PadRight(1_000)));
            var command = QueueCommand.Transact([.. keys.Select(key => operation(key))]);
            Assert.Equal(QueueStatus.Ok, (await client.Session.Queues.Commands.ExecuteAsync(command, Limit)).Status);
        }
    }

    [Fact]
    public async Task The_vote_in_the_first_group_leaves_a_full_disk()
    {
        using var disk = new SmallDisk(_folder.File("disk"));
        using var full = new WwNode("node", disk.Path);
        await full.StartAsync();
        using WwNode second = new("b", _folder.FullPath, full.Address),
            third = new("c", _folder.FullPath, full.Address),
            spare = new("d", _folder.FullPath, full.Address);
        await Task.WhenAll(second.StartAsync(), third.StartAsync(), spare.StartAsync());
        await Patience.Until(full.StatusAsync, static status => status is { Voters.Length: 3, Learners.Length: 1 }, "a spare");
        await using var client = await WetwareClient.ConnectAsync([second.Address], WetwareClientOptions.Default, Limit);
        var queue = await client.Session.Queues.OpenAsync("t", default, Limit);
        await queue.PublishAsync(new byte[8 << 20], default, Limit);

        await disk.FillAsync(Limit);

        await Patience.Until(
            full.StatusAsync,
            static status => status is { Voters.Length: 3 } && status.Learners.Contains(status.Node),
            "the move of the vote"
        );
        await queue.PublishAsync(default, default, Limit);
    }

    [Fact]
    public async Task A_leader_refuses_commands_in_time_if_the_disks_of_most_members_are_full()
    {
        using var disk = new SmallDisk(_folder.File("b"));
        using var other = new SmallDisk(_folder.File("c"));
        using var leader = new WwNode("a", _folder.FullPath);
        await leader.StartAsync();
        using var second = new WwNode("node", disk.Path, leader.Address);
        using var third = new WwNode("node", other.Path, leader.Address);
        await second.StartAsync();
        await third.StartAsync();
        await Patience.Until(leader.StatusAsync, static status => status is { IsLeader: true, Voters.Length: 3 }, "three voters");

        await using var client = await WetwareClient.ConnectAsync([leader.Address], WetwareClientOptions.Default, Limit);
        var commands = client.Session.Queues.Commands;
        var queue = (await commands.ExecuteAsync(QueueCommand.CreateQueue("t", QueueOptions.Default), Limit)).Queue;
        await PublishAsync(commands, queue);
        await disk.FillAsync(Limit);
        await other.FillAsync(Limit);
        var (_, refusal) = await PublishUntilRefusedAsync(commands, queue);
        Assert.Contains("no space is left on its disk", refusal, StringComparison.Ordinal);
        await RefusesAsync(leader, "no space is left on its disk");
        Assert.Contains(
            "this cluster stores no commands: ",
            (await Ww.RunAsync("status", "--join", leader.Address)).Succeeded().Output,
            StringComparison.Ordinal
        );

        (await Ww.RunAsync("queue", "purge", "t", "--yes", "--join", leader.Address)).Succeeded();

        // One more disk is enough for a majority. The leader still reports the other one while it is full.
        disk.MakeRoom();
        await Patience.Until(
            leader.StatusAsync,
            static status => status?.Conditions.All(static one => one.Kind == ConditionKind.MemberCannotStore) == true,
            "a majority that can store"
        );
        await PublishAsync(commands, queue);
        Assert.Equal(1UL, (await commands.QueryAsync(QueueQuery.Stats(queue), Limit)).Stats.Ready);
    }

    [Fact]
    public async Task A_placement_group_continues_when_the_disk_of_its_leader_is_full()
    {
        using var disk = new SmallDisk(_folder.File("b"));
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        using var second = new WwNode("node", disk.Path, first.Address);
        using var third = new WwNode("c", _folder.FullPath, first.Address);
        await second.StartAsync();
        await third.StartAsync();
        await Patience.Until(first.StatusAsync, static status => status is { Voters.Length: 3 }, "three voters");
        await using var client = await WetwareClient.ConnectAsync([first.Address], WetwareClientOptions.Default, Limit);
        await using var own = await WetwareClient.ConnectAsync([second.Address], WetwareClientOptions.Default, Limit);
        var (groups, patience) = (client.Session.Groups, TimeSpan.FromSeconds(90));
        var full = (await own.Session.StatusAsync(Limit))[0].Node;
        await groups.GrowAsync(2, 3, patience, Limit);
        await groups.MoveAsync(new(2), [full, .. (await groups.ListAsync(Limit))[0].Voters.Remove(full)], patience, Limit);
        var queue = await client.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("t", default, Limit);
        await disk.FillAsync(Limit);

        // The node notices the full disk when the log needs another segment.
        for (var i = 0; i < 200 && (await groups.ListAsync(Limit))[1].Leader == full; i++)
        {
            Task publishing = queue.PublishAsync(new byte[1 << 20], default, Limit).AsTask();
            await publishing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await Patience.Until(() => groups.ListAsync(Limit), all => all[1].Leader != full && all[1].Leader != NodeId.None, "another leader");
        await queue.PublishAsync(default, default, Limit);
    }

    private static async Task RefusesAsync(WwNode node, string reason) =>
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", node.Address)).Refused(1, reason);

    private static async Task<(ulong Acknowledged, string Refusal)> PublishUntilRefusedAsync(QueueCommands commands, QueueId queue)
    {
        for (var acknowledged = 0UL; acknowledged < 1000; acknowledged++)
        {
            try
            {
                await PublishAsync(commands, queue);
            }
            catch (WetwareException refusal)
            {
                return (acknowledged, refusal.Message);
            }
        }

        throw new InvalidOperationException("100 MB fit on a full disk");
    }

    private static async Task PublishAsync(QueueCommands commands, QueueId queue) =>
        await commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[100_000])), Limit);
}
