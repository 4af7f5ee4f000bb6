using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Tests.Machines;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Troubles;

/// <summary>The members of one placement group are in trouble, and the others serve.</summary>
[Long]
[Simulated]
public sealed class LostGroupTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private static TimeSpan Patience => TimeSpan.FromSeconds(90);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_is_named_and_continues_by_itself_and_its_old_replicas_give_way(bool drops)
    {
        await using var cluster = await StartAsync();
        var session = cluster.Nodes[0].Session;
        var far = await session.Queues.FindAsync("far", Limit);
        await far.PublishAsync("old"u8.ToArray(), default, Limit);
        var revision = await session.Keys.In(far.Group).PutAsync("k", default, default, Limit);
        await FailsAsync(FailureReason.Conflict, session.Groups.DropAsync(far.Group, Patience, Limit));
        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));

        await Eventually.TrueAsync(() =>
            cluster.Nodes.Take(3).All(static node => node.Conditions.Any(static one => one.Kind == ConditionKind.GroupUnavailable))
        );
        var all = await session.Queues.ListAsync(Limit);
        Assert.Equal([("near", true), ("far", false)], all.Select(static queue => (queue.Name, queue.IsAvailable)));
        Assert.Contains("group 2", Assert.Throws<WetwareException>(() => all[1].Stats).Message, StringComparison.Ordinal);
        var listing = await session.Queues.ListAvailableAsync(Limit);
        Assert.Equal(("near", ("far", far.Group)), (Assert.Single(listing.Queues).Name, Assert.Single(listing.Missing)));
        await (
            drops ? RequirePartialBackupAsync(cluster.Nodes[0]) : FailsAsync(FailureReason.Unavailable, session.OpenBackupAsync(0, Limit))
        );

        await (drops ? session.Groups.DropAsync(far.Group, Patience, Limit) : session.Groups.RecoverAsync(far.Group, Patience, Limit));
        Assert.Equal(drops ? 0 : 1, (await session.Groups.ListAsync(Limit))[1].Queues);
        Assert.True(await session.Keys.In(far.Group).PutAsync("k", default, default, Limit) > revision);
        await Task.WhenAll(cluster.Nodes.Skip(3).ToArray().Select(node => cluster.RestartAsync(node, Limit)));
        var again = await cluster.Nodes[4].Session.Queues.Placed(QueuePlacement.In(far.Group)).OpenAsync("far", default, Limit);
        await again.PublishAsync("new"u8.ToArray(), default, Limit);
        await Eventually.TrueAsync(async () => (await session.Groups.ListAsync(Limit))[0].Down.IsEmpty);
        await MoveAsync(cluster);
        Assert.Equal((drops ? 1UL : 2, !drops), ((await again.StatsAsync(Limit)).Ready, again.Id == far.Id));
        await Eventually.TrueAsync(() => cluster.Nodes.All(static node => !node.CheckHealth().Faults.Any()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_machine_keeps_its_state_in_a_recovery_and_begins_again_after_a_drop(bool drops)
    {
        await using var cluster = await TestCluster.StartAsync(
            5,
            static (options, _) => options with { Machines = [new Shop().Registration] },
            null,
            Limit
        );
        var (groups, shop) = (cluster.Nodes[0].Session.Groups, new Shop().At(cluster.Nodes[0].Session));
        await shop.ExecuteAsync(new Buy(1), Limit);
        await MoveAsync(cluster);

        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));
        Assert.Single(await cluster.Nodes[0].Session.Machines.ListAsync(Limit));
        await (drops ? groups.DropAsync(new(2), Patience, Limit) : groups.RecoverAsync(new(2), Patience, Limit));

        Assert.Equal(drops ? 1 : 2, await shop.ExecuteAsync(new Buy(2), Limit));
        await Task.WhenAll(cluster.Nodes.Skip(3).ToArray().Select(node => cluster.RestartAsync(node, Limit)));
        await Eventually.TrueAsync(async () => (await groups.ListAsync(Limit))[0].Down.IsEmpty);
        await MoveAsync(cluster);
        Assert.Equal(drops ? 1 : 2, await new Shop().At(cluster.Nodes[4].Session).QueryAsync(0, Limit));
        await Eventually.TrueAsync(() => cluster.Nodes.All(static node => !node.CheckHealth().Faults.Any()));
    }

    [Fact]
    public async Task Clients_notice_the_offsets_that_a_recovery_gives_out_again()
    {
        await using var cluster = await StartAsync();
        var session = cluster.Nodes[0].Session;
        var far = await session.Queues.FindAsync("far", Limit);
        var reader = await session.Queues.OpenReaderAsync(far, "audit", default, Limit);
        await cluster.Nodes[2].Session.Queues.DescribeAsync("far", Limit);
        await cluster.KillAsync(cluster.Nodes[2]);
        await far.PublishBatchAsync(new ReadOnlyMemory<byte>[2], cancellationToken: Limit);
        var lost = await LeaseAsync();
        await using var following = reader.ReadAsync(Limit).GetAsyncEnumerator(Limit);
        Assert.True(await following.MoveNextAsync() && await following.MoveNextAsync());
        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));
        await cluster.RestartAsync(cluster.Nodes[2], Limit);

        await session.Groups.RecoverAsync(far.Group, Patience, Limit);

        await far.PublishAsync(default, default, Limit);
        Assert.Equal(new(1, 0), await far.GetRecoveryAsync(Limit));
        Assert.Equal(lost.Offset, (await LeaseAsync()).Offset);
        Assert.NotEqual(
            QueueStatus.Ok,
            (await session.Queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Ack(far.Id, lost)), Limit)).Status
        );
        await FailsAsync(FailureReason.Conflict, following.MoveNextAsync().AsTask());
        await FailsAsync(FailureReason.Conflict, reader.CommitAsync(1, null, Limit).AsTask());
        await FailsAsync(FailureReason.Conflict, far.FollowAsync(QueuePosition.At(2), Limit).FirstAsync(Limit).AsTask());
        reader = await session.Queues.OpenReaderAsync(far, "audit", default, Limit);
        Assert.Equal(0UL, (await reader.ReadAsync(Limit).FirstAsync(Limit)).Offset);

        async Task<LeaseToken> LeaseAsync() =>
            (await session.Queues.Commands.ExecuteAsync(QueueCommand.Lease(far.Id, 1, 600_000), Limit)).Messages[0].Token;
    }

    [Fact]
    public async Task A_crawl_with_a_partition_in_it_is_listed_and_can_be_deleted_after_a_drop()
    {
        using var silent = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        silent.Start();
        await using var cluster = await StartAsync(nodes: 6);
        var session = cluster.Nodes[0].Session;
        var request = new CrawlRequest([$"http://{silent.LocalEndpoint}/"])
        {
            Partitions = 2,
            Fetch = new() { AllowedNetworks = ["loopback"] },
        };

        var id = await session.Crawls.StartAsync(request, Limit);

        // The nodes that stay must be a majority of group 1.
        var learner = (await session.Members.ListAsync(Limit)).Single(static one => one.Role == Protocol.Members.MemberRole.Learner);
        await session.Members.ReplaceAsync(cluster.Nodes[^1].Groups[0].Node, learner.Node, Patience, Limit);

        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));

        await Eventually.TrueAsync(async () =>
            Assert.Single(await session.Crawls.ListAsync(Limit)).Reason.Contains("ww group ls", StringComparison.Ordinal)
        );
        await session.Groups.DropAsync(new(2), Patience, Limit);
        await Eventually.TrueAsync(async () => (await session.Crawls.StatusAsync(id, Limit)).State == CrawlState.Failed);
        await session.Crawls.DeleteAsync(id, Limit);
    }

    [Fact]
    public async Task A_memory_alarm_stops_only_the_groups_of_its_member()
    {
        await using var cluster = await StartAsync();
        var keys = cluster.Nodes[0].Session.Keys;
        await RaiseAlarmAsync(cluster.Nodes[1], keys);
        await Eventually.SucceedsAsync<ulong, WetwareException>(
            () => keys.In(new(2)).PutAsync("k", default, default, Limit),
            static failure => failure.Reason == FailureReason.Exhausted
        );
        await RaiseAlarmAsync(cluster.Nodes[4], keys.In(new(2)));
    }

    private static Task RaiseAlarmAsync(WetwareNode node, KeyClient stopped)
    {
        node.Consensus.States.Memory.Change(default, new MemoryUse(node.Options.Budget.ClientIndex + 1, 0, 0, 0));
        return Eventually.TrueAsync(async () =>
            await Record.ExceptionAsync(() => stopped.PutAsync("k", default, default, Limit))
                is WetwareException { Reason: FailureReason.Exhausted }
        );
    }

    private static async Task RequirePartialBackupAsync(WetwareNode node)
    {
        using var backup = await node.Session.OpenPartialBackupAsync(Limit);
        Assert.Contains("lacks group 2", Assert.Single(backup.Warnings), StringComparison.Ordinal);
        var (file, options) = (
            node.Options.DataFolder + ".backup",
            new WetwareOptions { DataFolder = node.Options.DataFolder + ".restored" }
        );
        await File.WriteAllBytesAsync(file, await backup.ReadAsync(0, (int)backup.Bytes, Limit), Limit);
        Assert.Equal(["the backup lacks group 2"], Verifier.Verify(file).Problems);
        Assert.Contains("group 2", Assert.Single(Restorer.Run(file, options, null).Damage), StringComparison.Ordinal);
        await using var restored = await WetwareNode.StartAsync(options, null, Limit);
        Assert.Equal("near", Assert.Single(await restored.Session.Queues.ListAsync(Limit)).Name);
    }

    private static async Task<TestCluster> StartAsync(int nodes = 5)
    {
        var cluster = await TestCluster.StartAsync(nodes, cancellationToken: Limit);
        await cluster.Session.Groups.GrowAsync(2, 3, Patience, Limit);
        await MoveAsync(cluster);
        await cluster.Session.Queues.OpenAsync("near", default, Limit);
        await cluster.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far", default, Limit);
        return cluster;
    }

    private static Task MoveAsync(TestCluster cluster) =>
        cluster
            .Nodes[0]
            .Session.Groups.MoveAsync(new(2), [.. cluster.Nodes.TakeLast(3).Select(static node => node.Groups[0].Node)], Patience, Limit);

    private static async Task FailsAsync(FailureReason reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason);
}
