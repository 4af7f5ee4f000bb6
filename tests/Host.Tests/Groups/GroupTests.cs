using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Groups;

/// <summary>Queues and keys in several placement groups, on real nodes.</summary>
[Long]
[Simulated]
public sealed class GroupTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(90);
    private static readonly WetwareOptions s_options = WetwareOptions.Default with { FoundAfter = TimeSpan.Zero };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Names_are_unique_and_rights_hold_in_all_groups()
    {
        await using var cluster = await StartAsync(1);
        var (session, queues) = (cluster.Nodes[0].Session, cluster.Nodes[0].Session.Queues);
        Task<MessageQueue>[] rivals = [OpenAsync(session, "one", 1), OpenAsync(session, "one", 2), OpenAsync(session, "one", 3)];
        await FailsAsync(FailureReason.Conflict, () => Task.WhenAll(rivals));
        var winner = await Assert.Single(rivals, static rival => rival.IsCompletedSuccessfully);
        Assert.Equal(winner.Id, Assert.Single(await queues.ListAsync(Limit)).Id);
        await queues.DeleteAsync("one", Limit);
        var (one, secret) = (await OpenAsync(session, "one", 2), await OpenAsync(session, "secret", 3));
        Assert.Equal(one.Id, (await queues.OpenAsync("one", default, Limit)).Id);
        var parts = await queues.Placed(QueuePlacement.Spread).OpenPartitionedAsync("parts", 3, default, Limit);
        Assert.Equal([1UL, 2, 3], parts.Partitions.Select(static part => part.Group.Value).Order().ToArray());
        Assert.Equal(3, (await queues.FindPartitionedAsync("parts", Limit)).Partitions.Count);
        await FailsAsync(FailureReason.NotFound, () => OpenAsync(session, "lost", 4));
        await FailsAsync(FailureReason.Invalid, () =>
            queues.Placed(QueuePlacement.In(new(1))).OpenAsync("dying", new() { DeadLetters = "one" }, Limit)
        );

        await using var client = await WetwareClient.ConnectAsync(
            [cluster.Nodes[0].Addresses[0].ToString()],
            WetwareClientOptions.Default,
            Limit
        );
        var few = await client.OpenSessionAsync(["queues=one"], Limit);
        Assert.Equal("one", Assert.Single(await few.Queues.ListAsync(Limit)).Name);
        await FailsAsync(FailureReason.Denied, () =>
            few.Queues.Transaction().Publish(one, default).Publish(secret, default).CommitAsync(Limit).AsTask()
        );
        await FailsAsync(FailureReason.Denied, () => few.Keys.In(one.Group).PutAsync("other", default, default, Limit));
        await Assert.ThrowsAnyAsync<WetwareException>(() => session.Keys.In(one.Group).PutAsync("ww/groups/hold", default, default, Limit));
    }

    [Fact]
    public async Task A_full_queue_delays_only_its_own_messages_and_they_survive_a_backup()
    {
        await using var cluster = await StartAsync(1);
        var session = cluster.Nodes[0].Session;
        var (input, free) = (await OpenAsync(session, "in", 2), await OpenAsync(session, "free", 3));
        var narrow = await OpenAsync(session, "narrow", 3, new(MessagesMax: 1) { BytesMax = 10 });
        await input.PublishAsync("x"u8.ToArray(), default, Limit);
        await using (var lease = await input.ConsumeAsync(null, Limit).FirstAsync(Limit))
        {
            await FailsAsync(FailureReason.Invalid, () =>
                session.Queues.Transaction().Ack(lease).Put("k", default).CommitAsync(Limit).AsTask()
            );
            await FailsAsync(FailureReason.Exhausted, () =>
                session.Queues.Transaction().Ack(lease).Publish(narrow, new byte[11]).CommitAsync(Limit).AsTask()
            );
            var all = session.Queues.Transaction(input.Group).Ack(lease).Put("k", default);
            all.Publish(narrow, "a"u8.ToArray())
                .Publish(narrow, "b"u8.ToArray())
                .Publish(narrow, "c"u8.ToArray())
                .Publish(free, "d"u8.ToArray());
            Assert.All(await all.CommitAsync(Limit), static result => Assert.Equal(PublishOutcome.Forwarded, result.Outcome));
        }

        Assert.Equal("da", await TakeAsync(session, "free", 1) + await TakeAsync(session, "narrow", 1));
        await using var restored = await RestoreAsync(session, cluster.Folder);
        Assert.Equal("bc", await TakeAsync(restored.Session, "narrow", 2));
        Assert.Equal("bc", await TakeAsync(session, "narrow", 2));
        Assert.NotNull(await restored.Session.Keys.In(input.Group).GetAsync("k", Limit));
        Assert.Null(await restored.Session.Keys.GetAsync("k", Limit));
    }

    [Fact]
    public async Task A_group_leaves_a_node_and_returns_and_is_recovered_from_another_one()
    {
        await using var cluster = await StartAsync(4);
        var (first, ids) = (cluster.Nodes[0], cluster.Nodes.Select(static node => node.Groups[0].Node).ToArray());
        var queue = await OpenAsync(first.Session, "jobs", 2);
        foreach (var members in new[] { ids[1..], ids[..3], ids[1..] })
        {
            var publishing = queue.PublishAsync("m"u8.ToArray(), default, Limit).AsTask();
            await first.Session.Groups.MoveAsync(queue.Group, members, s_patience, Limit);
            await publishing;
            for (
                var changed = first.GroupsChanged;
                (first.Consensus.Loop.Find(queue.Group) is null) == members.Contains(ids[0]);
                changed = first.GroupsChanged
            )
            {
                await changed.WaitAsync(s_patience, Limit);
            }
        }

        Assert.Equal("m", await TakeAsync(first.Session, "jobs", 1));
        await using (var restored = await RestoreAsync(first.Session, cluster.Folder))
        {
            Assert.Equal(2UL, (await restored.Session.Queues.DescribeAsync("jobs", Limit)).Stats.Open);
        }

        await first.Session.Keys.PutAsync("k", default, default, Limit);
        Assert.NotNull(await first.Session.Keys.GetAsync("k", Limit));
        await Task.WhenAll(cluster.Nodes.Skip(1).Select(static node => node.StopAsync(Limit)));
        Assert.NotNull(await first.Session.Keys.Stale.GetAsync("k", Limit));
        await first.StopAsync(Limit);
        using (var recovery = ClusterRecovery.Open(Path.Combine(cluster.Folder, "0"), null, s_options.Namespace))
        {
            recovery.Include(Path.Combine(cluster.Folder, "1"));
            recovery.Include(Path.Combine(cluster.Folder, "2"));
            Assert.True(recovery.Last >= cluster.Nodes[1].Groups[0].Applied);
            Assert.DoesNotContain(queue.Group, recovery.Missing);
            recovery.Run();
        }

        await using var recovered = await WetwareNode.StartAsync(
            s_options with
            {
                DataFolder = Path.Combine(cluster.Folder, "0"),
            },
            null,
            Limit
        );
        await recovered.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
        Assert.Equal("mm", await TakeAsync(recovered.Session, "jobs", 2));
    }

    [Fact]
    public async Task A_sleeping_group_refills_a_disk_from_before_it_and_leaves_a_removed_member()
    {
        await using var cluster = new TestCluster(s_options);
        await cluster.FoundAsync();
        await cluster.StopAsync(2);
        var old = Directory.CreateDirectory(cluster.Data(3)).FullName;
        Array.ForEach(Directory.GetFiles(cluster.Log(2)), file => File.Copy(file, Path.Combine(old, Path.GetFileName(file))));
        await cluster.StartNodesAsync(2);
        await cluster.WholeAsync();
        var session = cluster[0].Session;
        await session.Groups.GrowAsync(2, 3, s_patience, Limit);
        await session.Keys.In(new(2)).PutAsync("k", default, default, Limit);
        await cluster.UntilAsync(2, _ => cluster[2].Consensus.Loop.Find(new(2)) is { IsAsleep: true });
        await cluster.StopAsync(2);
        Directory.Delete(cluster.Log(2), recursive: true);
        Directory.Move(old, cluster.Log(2));
        await cluster.StartNodesAsync(2);
        await cluster.UntilAsync(2, _ => cluster[2].Groups is [_, { IsReady: true }]);
        Assert.NotNull(await cluster[2].Session.Keys.In(new(2)).GetAsync("k", Limit));

        // A replica that refuses requests, like a diverged one, does not count although its node runs.
        var third = cluster[2].Groups[0].Node;
        await session.Groups.MoveAsync(new(2), [cluster[0].Groups[0].Node, cluster[1].Groups[0].Node, third], s_patience, Limit);
        cluster[2].Consensus.Loop.Find(new(2))!.Supersede("it has diverged");
        await session.Keys.In(new(2)).PutAsync("k", default, default, Limit);
        await Processes.Dialogue.UntilAsync(async () => (await session.Groups.ListAsync(Limit))[1].Down.Contains(third));

        await cluster.StopAsync(2);
        await session.Members.RemoveAsync(third, s_patience, Limit);
        await cluster.StartNodesAsync(2);
        await cluster.UntilAsync(2, _ => cluster[2].Consensus.Loop.Find(new(2)) is null);
    }

    [Fact]
    public async Task A_split_takes_leases_readers_and_outboxes_along_and_leaves_queues_with_keys()
    {
        await using var cluster = await StartAsync(1);
        var (session, queues) = (cluster.Nodes[0].Session, cluster.Nodes[0].Session.Queues);
        var (parts, tied) = (await queues.OpenPartitionedAsync("parts", 4, default, Limit), await OpenAsync(session, "tied", 1));
        Assert.All(parts.Partitions, static part => Assert.Equal(1UL, part.Group.Value));
        Assert.Equal(2, (await SplitAsync(session, 1, new() { IsDryRun = true })).Count);
        var (dead, jobs) = (
            await OpenAsync(session, "dead", 1),
            await OpenAsync(session, "jobs", 1, new(MessagesMax: 2) { DeadLetters = "dead" })
        );
        await queues.Transaction().Publish(tied, default).Put("k", default).CommitAsync(Limit);
        await queues.Transaction().Publish(jobs, default).Publish(parts.Partitions[0], new byte[1_000]).CommitAsync(Limit);
        Assert.DoesNotContain("tied", await SplitAsync(session, 1, new() { IsDryRun = true }));
        await queues.Transaction(new(2)).Delete("k").Publish(jobs, "a"u8.ToArray()).Publish(jobs, "b"u8.ToArray()).CommitAsync(Limit);
        var reader = await queues.OpenReaderAsync(jobs, "audit", default, Limit);
        await using var lease = await jobs.ConsumeAsync(new() { Prefetch = 1 }, Limit).FirstAsync(Limit);
        await FailsAsync(FailureReason.NotFound, () => SplitAsync(session, 1, new() { Queues = ["ww/policy"] }));

        var splitting = SplitAsync(session, 1, new() { Queues = ["dead", "parts"] });
        for (var offset = 0UL; !splitting.IsCompleted; offset++)
        {
            Assert.Equal(offset, (await parts.Partitions[1].PublishAsync(default, default, Limit)).Offset);
        }

        Assert.Equal(6, (await splitting).Count);
        Assert.Equal(["dead", "jobs"], await SplitAsync(session, 4, new() { Queues = ["jobs"] }));
        await reader.CommitAsync(0, queues.Transaction().Ack(lease).Publish(tied, "t"u8.ToArray()), Limit);
        await queues.Transaction(new(2)).Delete("k").Publish(jobs, "c"u8.ToArray()).CommitAsync(Limit);
        Assert.Equal("abct", await TakeAsync(session, "jobs", 3) + await TakeAsync(session, "tied", 2));
        Assert.Equal((5UL, dead.Id), (dead.Group.Value, (await OpenAsync(session, "dead", 1)).Id));
        Assert.Equal(1UL, (await queues.OpenReaderAsync(jobs, "audit", default, Limit)).Position);
        Assert.Equal(7, (await queues.ListAsync(Limit)).Count);
        var sums = await cluster.Nodes[0].Consensus.Loop.CallAsync(new(1), cluster.Nodes[0].Consensus.States.ListQueues);
        Assert.Equal(3, sums.Single(static sum => sum.Queue == "jobs").Usage.ReaderLag);
        Assert.True(
            sums.Single(static sum => sum.Queue == "parts#1of4").Usage
                is { MemoryBytes: > 9_000 and < 12_000, DiskBytes: > 1_000 and < 1_100 }
        );

        await queues.Transaction().Delete("k").Publish(dead, new byte[QueueLimits.PayloadBytesMax]).CommitAsync(Limit);
        Assert.Equal(QueueLimits.PayloadBytesMax, (await TakeAsync(session, "dead", 1)).Length);
    }

    [Fact]
    public async Task Leases_from_before_and_after_a_split_share_a_transaction_but_keys_stay()
    {
        await using var cluster = await StartAsync(1);
        var (session, queues) = (cluster.Nodes[0].Session, cluster.Nodes[0].Session.Queues);
        var jobs = await OpenAsync(session, "jobs", 1);
        await queues.Transaction().Publish(jobs, default).Publish(jobs, default).Publish(jobs, default).CommitAsync(Limit);
        var (early, keyed) = (await LeaseAsync(), await LeaseAsync());
        var withKey = queues.Transaction(jobs.Group).Ack(keyed).Put("last", default);
        await SplitAsync(session, 1, new() { Queues = ["jobs"] });
        await queues.Transaction().Ack(early).Ack(await LeaseAsync()).CommitAsync(Limit);
        await FailsAsync(FailureReason.Conflict, () => withKey.CommitAsync(Limit).AsTask());
        await keyed.AckAsync(Limit);

        // Dead letters never have to leave their group.
        Assert.Equal(jobs.Group, (await queues.OpenAsync("late", new() { DeadLetters = "jobs" }, Limit)).Group);
        await FailsAsync(FailureReason.Conflict, () => queues.DeleteAsync("jobs", Limit));
        var small = await queues.OpenAsync("small", new(MessagesMax: 1) { DeadLetters = "absent" }, Limit);
        await FailsAsync(FailureReason.NotFound, () => SplitAsync(session, 1, new() { Queues = ["small"] }));
        var absent = await queues.Placed(QueuePlacement.Spread).OpenAsync("absent", default, Limit);
        Assert.Equal(small.Group, absent.Group);

        var tooMany = queues.Transaction().Publish(absent, default).Publish(small, default).Publish(small, default);
        var full = await Assert.ThrowsAnyAsync<WetwareException>(() => tooMany.CommitAsync(Limit).AsTask());
        Assert.StartsWith("queue 'small'", full.Message, StringComparison.Ordinal);

        async Task<Lease> LeaseAsync() =>
            await (await queues.FindAsync("jobs", Limit)).ConsumeAsync(new() { Prefetch = 1 }, Limit).FirstAsync(Limit);
    }

    [Fact]
    public async Task A_partition_that_does_not_answer_holds_up_no_other()
    {
        await using var cluster = await StartAsync(1);
        var queues = cluster.Nodes[0].Session.Queues.Placed(QueuePlacement.Spread);
        var parts = (await queues.OpenPartitionedAsync("parts", 2, default, Limit)).Partitions;
        await parts[1].PublishAsync(default, default, Limit);
        cluster.Nodes[0].Consensus.Loop.Find(parts[0].Group)!.Supersede("it has diverged");
        var again = await queues.OpenPartitionedAsync("parts", 2, default, Limit);
        Assert.Equal(parts.Select(static part => part.Id), again.Partitions.Select(static part => part.Id));
        await (await again.ConsumeAsync(null, Limit).FirstAsync(Limit)).AckAsync(Limit);
    }

    [Fact]
    public async Task Queries_to_a_group_without_a_quorum_do_not_delay_those_to_other_groups()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default with { ProposalTimeout = TimeSpan.FromSeconds(40) });
        await cluster.FoundAsync();
        var session = cluster[0].Session;
        var fourth = cluster.Options(1) with { DataFolder = cluster.Data(3), Listen = WetwareOptions.Default.Listen };
        await using (var node = await WetwareNode.StartAsync(fourth, null, Limit))
        {
            await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
            await session.Groups.GrowAsync(2, 3, s_patience, Limit);
            NodeId[] members = [.. new[] { cluster[2], node, cluster[1] }.Select(static one => one.Groups[0].Node)];
            await session.Groups.MoveAsync(new(2), members, s_patience, Limit);
        }

        await cluster.StopAsync(2);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        Task[] stuck = [.. Enumerable.Range(0, 4).Select(_ => session.Keys.In(new(2)).ListAsync("", end.Token).CountAsync(Limit).AsTask())];
        await session.Keys.PutAsync("alive", default, default, Limit);
        Assert.Single(await session.Keys.ListAsync("alive", Limit).ToListAsync(Limit).AsTask().WaitAsync(TimeSpan.FromSeconds(30), Limit));
        Assert.DoesNotContain(stuck, static query => query.IsCompleted);
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(stuck));
    }

    private static async Task<IReadOnlyList<string>> SplitAsync(WetwareSession session, ulong group, SplitOptions options) =>
        (await session.Groups.SplitAsync(new(group), options, s_patience, Limit)).Queues;

    private static async Task<TestCluster> StartAsync(int nodes)
    {
        var cluster = await ClusterSteps.MeetAsync(nodes, s_options);
        await Task.WhenAll(cluster.Nodes.Select(static node => node.WhenReadyAsync(Limit))).WaitAsync(s_patience, Limit);
        await cluster.Nodes[0].Session.Groups.GrowAsync(3, 3, s_patience, Limit);
        return cluster;
    }

    private static Task<MessageQueue> OpenAsync(WetwareSession session, string name, ulong group, QueueOptions options = default) =>
        session.Queues.Placed(QueuePlacement.In(new GroupId(group))).OpenAsync(name, options, Limit);

    private static async Task FailsAsync(FailureReason reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAnyAsync<WetwareException>(call)).Reason);

    private static async Task<string> TakeAsync(WetwareSession session, string name, int count)
    {
        using var limit = new CancellationTokenSource(s_patience);
        var (queue, taken) = (await session.Queues.FindAsync(name, Limit), "");
        await foreach (var lease in queue.ConsumeAsync(new() { Prefetch = 1 }, limit.Token).Take(count))
        {
            taken += Encoding.UTF8.GetString(lease.Payload.Span);
            await lease.AckAsync(Limit);
        }

        return taken;
    }

    private static async Task<WetwareNode> RestoreAsync(WetwareSession session, string folder)
    {
        var (file, options) = (Path.Combine(folder, "backup"), s_options with { DataFolder = Path.Combine(folder, "restored") });
        using var backup = await session.OpenBackupAsync(0, Limit);
        var bytes = await backup.ReadAsync(0, (int)backup.Bytes, Limit);
        await File.WriteAllBytesAsync(file, bytes, Limit);
        Assert.Equal(3, Verifier.Verify(file).Found.Count);
        using (var whole = Raft.Log.SnapshotFile.Open(file))
        {
            await File.WriteAllBytesAsync(file + ".cut", bytes[..(int)whole.Groups[0].FileBytes], Limit);
            Assert.Contains("it was cut", Assert.Single(Verifier.Verify(file + ".cut").Problems), StringComparison.Ordinal);
            await File.WriteAllBytesAsync(file + ".long", [.. bytes, .. bytes], Limit);
            Assert.Contains("was appended", Assert.Single(Verifier.Verify(file + ".long").Problems), StringComparison.Ordinal);
        }

        Restorer.Restore(file, options);
        var node = await WetwareNode.StartAsync(options, null, Limit);
        await node.WhenReadyAsync(Limit).WaitAsync(s_patience, Limit);
        return node;
    }
}
