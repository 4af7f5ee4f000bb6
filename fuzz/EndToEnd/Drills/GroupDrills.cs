using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Control.Placement;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Placement groups move, split, and are lost.</summary>
internal static class GroupDrills
{
    public static async Task MovesAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 3);
        var ids = drill.Nodes.ConvertAll(static node => node.Id);
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.MoveAsync(GroupInfo.First, ids[..3], Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.MoveAsync(new(2), ids, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.MoveAsync(new(2), [ids[0], ids[0], ids[1]], Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.MoveAsync(new(2), [ids[0], ids[1], new(1)], Drill.Timeout));
        await Expect.WithinAsync(
            1,
            Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.MoveAsync(new(9), ids[..3], Drill.Timeout))
        );
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Keys.In(new(9)).GetAsync("key"));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.GrowAsync(2, 3, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.GrowAsync(4, 4, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.GrowAsync(GroupInfo.GroupsMax + 1, 3, Drill.Timeout));
        for (var move = 0; move < 3; move++)
        {
            var before = await drill.GroupAsync(2);
            var left = drill.NodeOf(drill.Coin() ? before.Leader : drill.Pick(before.Voters.AsEnumerable()));
            var wanted = ids.Except([left.Id]).Shuffle().ToList();
            var moving = drill.Session.Groups.MoveAsync(before.Id, wanted, Drill.Timeout);
            await drill.ServeAsync(Drill.Planned, () => Expect.WithinAsync(10, moving));
            await drill.SettleAsync();
            Expect.That(await drill.GroupAsync(2) is { IsPinned: true, Queues: 1 } after && after.Wanted.SequenceEqual(wanted));
            if (drill.Coin())
            {
                await left.RestartAsync();
                await Expect.UntilAsync(5, () => left.Groups.Count > 0);
                Expect.That(left.Groups.All(replica => replica.Group != before.Id));
                await drill.SettleAsync();
            }
        }

        await drill.Session.Groups.MoveAsync(new(2), [], Drill.Timeout);
        Expect.That(!(await drill.GroupAsync(2)).IsPinned);
        await drill.SettleAsync();
    }

    public static async Task ManyGroupsAsync(Drill drill)
    {
        await drill.StartAsync(3);
        await drill.Session.Groups.GrowAsync(drill.Random.Between(18, 24), 3, Drill.Timeout);
        await drill.SettleAsync();
        Expect.Equal(0, drill.Leader.CountLogged("moves to the members"));
        var most = 0;
        var added = drill.Launch();
        drill.Nodes.Add(added);
        await Expect.UntilAsync(30, async () =>
        {
            most = Math.Max(most, (await drill.Session.Groups.ListAsync()).Count(static group => group.IsMoving));
            return added.Groups.Count > 12;
        });
        Expect.That(most <= Planner.ArrivalsMax);
        await drill.SettleAsync(seconds: 30);

        // No replica moves twice.
        Expect.Equal(added.Groups.Count - 1, drill.Nodes.Sum(static node => node.CountLogged("deletes its replica")));
    }

    public static async Task SplitsAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(1, 3, 4), groups: 2);
        var source = new GroupId(drill.Pick(1UL, 2UL));
        var large = await drill.Session.Queues.Placed(QueuePlacement.In(source)).OpenAsync("large");
        await drill.Session.Queues.Placed(QueuePlacement.In(source)).OpenAsync("staying");
        await large.PublishAsync(new byte[500_000]);
        var options = new SplitOptions { Queues = [$"q{source}", large.Name] };
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.SplitAsync(new(3), options, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.SplitAsync(default, options, Drill.Timeout));
        await Expect.FailsAsync(
            FailureReason.Invalid,
            drill.Session.Groups.SplitAsync(source, options with { Replicas = 2 }, Drill.Timeout)
        );
        Expect.Same(
            options.Queues,
            (await drill.Session.Groups.SplitAsync(source, options with { IsDryRun = true }, Drill.Timeout)).Queues
        );
        Expect.Equal(2, (await drill.Session.Groups.ListAsync()).Count);
        await drill.Session.Groups.CancelSplitAsync();
        await using var leases = large.ConsumeAsync().GetAsyncEnumerator();
        await leases.MoveNextAsync();
        var split = drill.Session.Groups.SplitAsync(source, options, Drill.Timeout);
        await Task.Delay(drill.Random.Between(0, 500));
        if (await drill.Session.Groups.ListAsync() is [_, _, { IsMoving: true } target])
        {
            Expect.Equal(source, target.SplitFrom);
        }
        var cancels = drill.Random.Chance(0.3);
        if (cancels)
        {
            await Expect.FailureOfAsync(drill.Session.Groups.CancelSplitAsync());
        }
        else if (drill.Coin())
        {
            var leader = drill.Leader;
            leader.Host.Kill();
            leader.Host.Start();
        }

        await drill.ServeAsync(Drill.Failover, () => cancels ? Expect.FailureOfAsync(split) : split);
        await leases.Current.AckAsync();
        Expect.Equal(split.IsFaulted ? source : new(3), (await drill.Session.Queues.FindAsync(large.Name)).Group);
        Expect.Equal(0UL, (await large.StatsAsync()).Open);
        await drill.SettleAsync();
    }

    public static async Task FrozenReplicaAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 2);
        var group = await drill.GroupAsync(2);
        await drill.ReconnectAsync(drill.Nodes.Single(node => !group.Voters.Contains(node.Id)));
        drill.Client.KeepNode();
        var queue = await drill.Session.Queues.Placed(QueuePlacement.In(group.Id)).OpenAsync("awaited");
        await using var leases = queue.ConsumeAsync().GetAsyncEnumerator();
        var waiting = leases.MoveNextAsync().AsTask();
        await Task.Delay(2_000);
        drill.NodeOf(group.Leader).Host.Pause();
        await Expect.WithinAsync(5, Task.WhenAll(queue.PublishAsync("one"u8).AsTask(), waiting));
        await leases.Current.AckAsync();
        await drill.Session.Groups.ListAsync();
        await Expect.WithinAsync(1.5, drill.Session.Groups.ListAsync());
        await drill.ServeAsync(1, static () => Task.Delay(6_000));
        drill.Cluster.Heal();
        await drill.SettleAsync();
    }

    public static Task RecoveryAsync(Drill drill) => LoseGroupAsync(drill, drops: false);

    public static Task DropAsync(Drill drill) => LoseGroupAsync(drill, drops: true);

    public static async Task BackupAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(1, 3), groups: 3);
        var first = await drill.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("first");
        var second = await drill.Session.Queues.Placed(QueuePlacement.In(new(3))).OpenAsync("second");
        await Task.WhenAll(Enumerable.Range(0, 40).Select(number => first.PublishAsync(BitConverter.GetBytes((long)number)).AsTask()));
        var moving = MoveAsync();
        await Task.Delay(drill.Random.Between(0, 200));
        var backups = Task.WhenAll(drill.Nodes.Select(static node => node.BackUpAsync()));
        await Expect.WithinAsync(10, Task.WhenAll(backups, moving, drill.Session.Groups.GrowAsync(4, 3, Drill.Timeout)));
        await Expect.UntilAsync(5, async () => (await second.StatsAsync()).Ready == 40);
        await drill.RestoreAsync(drill.Pick((await backups).AsEnumerable()));
        await Expect.PassesAsync(5, async () =>
            Expect.Same(
                Enumerable.Sequence(0L, 39, 1),
                [.. await Effects.ReadAsync(drill.Session, first.Name), .. await Effects.ReadAsync(drill.Session, second.Name)]
            )
        );
        await drill.Session.Groups.GrowAsync(5, 3, Drill.Timeout);
        await drill.SettleAsync();

        async Task MoveAsync()
        {
            await foreach (var lease in first.ConsumeAsync().Take(40))
            {
                await drill.Session.Queues.Transaction().Ack(lease).Publish(second, lease.Payload).CommitAsync();
            }
        }
    }

    /// <summary>
    /// A backup suspends message delivery between groups. Delivery resumes when the backup ends, or when its node is lost.
    /// </summary>
    public static async Task LostBackupAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var far = await drill.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far");
        var node = drill.PickFollower();
        node.Host.DiskLatency = TimeSpan.FromSeconds(0.4);
        var backup = Expect.FailureOfAsync(node.BackUpAsync());
        await Task.Delay(drill.Random.Between(500, 3_000));
        node.Host.Kill();
        node.Host.DiskLatency = TimeSpan.FromMilliseconds(1);
        node.Host.Start();
        await drill.Session.Queues.Transaction().Put("key", default).Publish(far, default).CommitAsync();
        await Expect.WithinAsync(25, Task.WhenAll(backup, drill.Session.Groups.GrowAsync(3, 3, Drill.Timeout), drill.Leader.BackUpAsync()));
        await Expect.UntilAsync(3, async () => (await far.StatsAsync()).Ready == 1);
        await drill.SettleAsync();
    }

    /// <summary>When a member exceeds its memory budget, the groups that have a replica on it refuse writes. Other groups do not.</summary>
    public static async Task MemoryAlarmAsync(Drill drill)
    {
        await drill.StartAsync(4, groups: 2);
        var group = await drill.GroupAsync(2);
        foreach (var node in (DrillNode[])[drill.Nodes.Single(one => !group.Voters.Contains(one.Id)), drill.NodeOf(group.Voters[1])])
        {
            var memory = node.Host.Node!.Consensus.States.Memory;
            var use = new MemoryUse(node.Options.Budget.ClientIndex + 1, 0, 0, 0);
            memory.Change(default, use);
            await Task.Delay(3_000);
            await Expect.FailsAsync(FailureReason.Exhausted, drill.Session.Keys.PutAsync("key", "1"u8).AsTask());
            Expect.Equal(
                group.Voters.Contains(node.Id),
                await Expect.FailureOfAsync(drill.Session.Keys.In(group.Id).PutAsync("key", "1"u8).AsTask()) is not null
            );
            memory.Change(use, default);
            await Task.Delay(3_000);
        }

        await drill.SettleAsync();
    }

    private static async Task LoseGroupAsync(Drill drill, bool drops)
    {
        await drill.StartAsync(4, groups: 2);
        var id = new GroupId(2);
        DrillNode[] lost = [drill.Learner, drill.PickFollower()];
        var survivor = drill.Pick(drill.Besides(lost));
        await drill.Session.Groups.MoveAsync(id, [.. lost.Append(survivor).Select(static node => node.Id).Shuffle()], Drill.Timeout);
        await drill.SettleAsync();

        // The survivor is down while one queue is deleted and another is created.
        await (await drill.Session.Queues.Placed(QueuePlacement.In(id)).OpenAsync("deleted")).PublishAsync("old"u8);
        await Task.Delay(200);
        survivor.Host.Kill();
        await Task.Delay(3_000);
        await drill.Session.Queues.DeleteAsync("deleted");
        await drill.Session.Queues.Placed(QueuePlacement.In(id)).OpenAsync("missed");
        Array.ForEach(lost, static node => node.Host.Kill());
        survivor.Host.Start();
        foreach (var node in drill.Besides(lost))
        {
            await Expect.UntilAsync(20, () => node.HasAsync(ConditionKind.GroupUnavailable));
        }

        Expect.Equal(NodeId.None, (await drill.GroupAsync(2)).Leader);
        Expect.Same(lost.Select(static node => node.Id), (await drill.GroupAsync(2)).Down);
        Expect.Same(["missed", "q2"], (await drill.Session.Queues.ListAvailableAsync()).Missing.Select(static one => one.Name));
        (await drill.Session.OpenPartialBackupAsync()).Dispose();
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.RecoverAsync(GroupInfo.First, Drill.Timeout));
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.RecoverAsync(new(3), Drill.Timeout));
        Expect.Equal(survivor.Id, await drill.Session.Groups.ContinueAsync(id, drops: false, isDry: true, Drill.Timeout, default));
        Expect.That((await drill.GroupAsync(2)).IsPinned);
        await Expect.WithinAsync(
            10,
            drops ? drill.Session.Groups.DropAsync(id, Drill.Timeout) : drill.Session.Groups.RecoverAsync(id, Drill.Timeout)
        );
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Queues.FindAsync("missed"));
        foreach (var name in (string[])["deleted", "missed"])
        {
            Expect.Equal(0UL, (await (await drill.Session.Queues.Placed(QueuePlacement.In(id)).OpenAsync(name)).StatsAsync()).Ready);
        }
        if (drops)
        {
            await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Queues.FindAsync("q2"));
            drill.Traffic.Queues.Remove("q2");
            Expect.Equal(0UL, (await (await drill.Session.Queues.Placed(QueuePlacement.In(id)).OpenAsync("q2")).StatsAsync()).Ready);
        }

        await drill.Traffic.SendAsync(drill.Session);
        Array.ForEach(lost, static node => node.Host.Start());
        await Expect.UntilAsync(5, () => lost[0].Groups.Count > 0);
        await lost[0].Host.RunAsync(node => drill.Traffic.SendAsync(node.Session));
        await drill.SettleAsync(seconds: 30);
        await survivor.RestartAsync();
        await drill.SettleAsync();
    }
}
