using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Which member gets a vote or a replica.</summary>
internal static class PlacementDrills
{
    public static async Task RoomAsync(Drill drill)
    {
        await drill.StartAsync(3);
        drill.Nodes.ForEach(static node => node.Host.FreeDiskBytes = 50 << 20);
        await Task.Delay(1_500);
        Expect.That(await Expect.FailureOfAsync(drill.Session.Groups.GrowAsync(2, 3, Drill.Timeout)) is WetwareException);
        drill.Nodes.ForEach(static node => node.Host.FreeDiskBytes = long.MaxValue);
        await Task.Delay(1_500);
        await drill.Session.Groups.GrowAsync(4, 3, Drill.Timeout);
        await drill.SettleAsync();

        // The disk has space again, so no new alarm may appear, even when the log needs its next segment.
        var alarms = drill.Nodes.Sum(static node => node.CountLogged("the disk is full"));
        for (var put = 0; put < 20; put++)
        {
            await drill.Session.Keys.PutAsync("filler", new byte[32 << 10]);
        }

        Expect.Equal(alarms, drill.Nodes.Sum(static node => node.CountLogged("the disk is full")));

        // This node has enough disk space to take a replica for a repair, but too little to get one for balancing.
        var small = drill.Launch();
        small.Host.FreeDiskBytes = 220 << 20;
        drill.Nodes.Add(small);
        await Task.Delay(6_000);
        Expect.Equal(1, small.Groups.Count);
        var removed = drill.PickFollower();
        await drill.Session.Members.RemoveAsync(removed.Id, Drill.Timeout);
        drill.Nodes.Remove(removed);
        await removed.Host.StopAsync();
        Expect.Equal(4, small.Groups.Count);
        small.Host.FreeDiskBytes = long.MaxValue;
        await drill.SettleAsync();
    }

    public static async Task FiveReplicasAsync(Drill drill)
    {
        drill.Replicas = 5;
        await drill.StartAsync(5, groups: 2);
        var ids = drill.Nodes.ConvertAll(static node => node.Id);
        var down = drill.PickFollower();
        down.Host.Kill();

        // Wait until the killed node's groups have new leaders. Until then, no other node can stop safely.
        await Expect.UntilAsync(Drill.Planned, async () => (await drill.Session.Members.CanStopAsync(drill.PickVoter().Id)).CanStop);
        await drill.ServeAsync(Drill.Failover, () =>
            drill.Session.Groups.MoveAsync(new(2), [.. ids.Except([down.Id]).Shuffle().Take(3)], Drill.Timeout)
        );
        down.Host.Start();
        await drill.SettleAsync();
        Expect.Equal(3, (await drill.GroupAsync(2)).Voters.Length);
        await drill.ServeAsync(Drill.Planned, () => drill.Session.Groups.MoveAsync(new(2), ids, Drill.Timeout));
        await drill.SettleAsync();
        Expect.Equal(5, (await drill.GroupAsync(2)).Voters.Length);
    }

    /// <summary>
    /// A group that an operator has pinned to some members stays there, although the cluster is out of balance. A pinned group of a state
    /// machine gets no spare (a learner that could take over a vote).
    /// </summary>
    public static async Task PinnedAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(4, groups: 3);
        var wanted = drill.Nodes[..3].ConvertAll(static node => node.Id);
        await Task.WhenAll(
            Enumerable.Sequence(2UL, 4UL, 1UL).Select(group => drill.Session.Groups.MoveAsync(new(group), wanted, Drill.Timeout))
        );
        await drill.SettleAsync();
        await drill.Nodes[1].RestartAsync();
        await Task.Delay(3_000);
        await drill.SettleAsync();
        Expect.That((await drill.Session.Groups.ListAsync()).Skip(1).All(group => group.Wanted.SequenceEqual(wanted)));
        await Task.WhenAll(
            Enumerable.Sequence(2UL, 4UL, 1UL).Select(group => drill.Session.Groups.MoveAsync(new(group), [], Drill.Timeout))
        );
        await Expect.UntilAsync(15, () => drill.Nodes[3].Groups.Count > 2);
        await drill.SettleAsync();
    }

    /// <summary>A stopping leader hands over to a voter that can lead at once. Its vote does not go to a learner that is down.</summary>
    public static async Task SuccessorAsync(Drill drill)
    {
        await drill.StartAsync(6);
        var leader = drill.Leader;
        await drill.ReconnectAsync(drill.PickFollower());
        var frozen = drill.Pick(drill.Nodes.Where(node => node is { Votes: true, Leads: false } && node.Peer != drill.Session.Peer));
        var learner = drill.Learner;
        learner.Host.Kill();
        frozen.Host.Pause();
        await drill.ServeAsync(Drill.Planned, static () => Task.Delay(2_500));
        var stop = leader.Host.StopAsync();
        await Expect.UntilAsync(0.4, () => drill.Besides(leader).Exists(static node => node.Leads));
        await Expect.WithinAsync(8, stop);
        Expect.That(!drill.Leader.Groups[0].Voters.Contains(learner.Id));
        drill.Cluster.Heal();
        drill.Nodes.ForEach(static node => node.Host.Start());
        await drill.SettleAsync();
    }

    public static async Task LeaveTogetherAsync(Drill drill)
    {
        drill.Options = drill.Options with { LeaveOnStop = true };
        drill.AddMachine();
        await drill.StartAsync(4, groups: 2);
        var leaving = drill.Nodes.Shuffle().Take(drill.Pick(2, 3)).ToList();
        var growing = drill.Session.Groups.GrowAsync(4, 3, Drill.Timeout);
        await drill.ServeAsync(Drill.Failover, () =>
            Expect.WithinAsync(15, Task.WhenAll(leaving.Select(static node => node.Host.StopAsync())))
        );
        drill.Nodes.RemoveAll(leaving.Contains);
        await growing;
        await drill.SettleAsync();
    }

    /// <summary>
    /// A node returns with a copy of its disk from before a group was founded. The group must restore that replica, even while it is idle.
    /// </summary>
    public static async Task LostReplicaAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var node = drill.PickFollower();
        var putBack = await node.CopyFolderAsync();
        await drill.SettleAsync();
        await drill.Session.Groups.GrowAsync(2, 3, Drill.Timeout);
        await drill.Session.Groups.MoveAsync(new(2), [.. drill.Besides(node).Append(node).Select(static one => one.Id)], Drill.Timeout);
        await drill.Session.Keys.In(new(2)).PutAsync("key", "1"u8);
        await Task.Delay(4_000);
        node.LoseDisk();
        node.BeforeStart = putBack;
        node.Host.Start();
        await drill.SettleAsync();
    }

    /// <summary>All replicas of a machine are lost.</summary>
    public static async Task NoSurvivorAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        drill.AddMachine();
        var host = await drill.AddAsync();
        await drill.Session.Machines.Get(Tally.Name).ExecuteAsync(new byte[8]);
        Expect.That(!(await drill.Session.Members.CanStopAsync(host.Id)).CanStop);
        await using var impatient = await drill.ConnectAsync(drill.Leader, outageSeconds: 2);
        await impatient.Session.Keys.In(new(2)).PutAsync("key", "0"u8);
        host.LoseDisk();
        var lost = drill.Cluster.Elapsed;
        drill.Nodes.Remove(host);
        await Task.Delay(500);
        var failure = await Expect.FailureOfAsync(impatient.Session.Keys.In(new(2)).PutAsync("key", "1"u8).AsTask());
        Expect.That(
            failure is WetwareException { Reason: FailureReason.Unavailable }
                && failure.Message.Contains($"group 2: member {host.Id}: cannot connect", StringComparison.Ordinal)
        );
        await Expect.WithinAsync(1, Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.RecoverAsync(new(3), Drill.Timeout)));
        await Expect.FailsAsync(FailureReason.NotFound, drill.Session.Groups.RecoverAsync(new(2), Drill.Timeout));
        await Expect.UntilAsync(70, () => drill.Leader.CountLogged("have not reached their places") > 0);
        Expect.That(drill.Cluster.Elapsed - lost > TimeSpan.FromSeconds(59));
        await Task.Delay(2_000);
        Expect.Equal(1, drill.Leader.CountLogged("have not reached their places"));
        await Expect.WithinAsync(5, drill.Session.Groups.DropAsync(new(2), Drill.Timeout));
        await drill.Session.Members.RemoveAsync(host.Id, Drill.Timeout);
        foreach (var node in drill.Nodes)
        {
            await node.RestartAsync(node.Options with { Machines = drill.Options.Machines });
            await Expect.UntilAsync(20, () => node.Groups is [{ IsReady: true }, ..]);
        }

        drill.Traffic.CallsMachine = true;
        await drill.SettleAsync();
    }

    /// <summary>
    /// Finalizing an upgrade does not raise the cluster level unless each member has marked its data folder with the new format.
    /// </summary>
    public static async Task FailedFinalizationAsync(Drill drill)
    {
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = ClusterLevel.Min } };
        drill.AddMachine();
        await drill.StartAsync(4);
        await Task.WhenAll(drill.Nodes.Select(node => node.RestartAsync(node.Options with { Release = current })));
        await drill.SettleAsync();
        var failing = drill.Learner;
        foreach (var asked in (DrillNode[])[failing, drill.Leader])
        {
            await drill.ReconnectAsync(asked);
            drill.Client.KeepNode();
            await Task.Delay(2_000);
            failing.Host.DiskErrorChance = 1;
            Expect.That(await Expect.FailureOfAsync(drill.Session.Upgrade.FinalizeAsync()) is WetwareException);
            failing.Host.DiskErrorChance = 0;
            await failing.RestartAsync();
            await drill.SettleAsync();
            Expect.Equal(ClusterLevel.Min, drill.Leader.Groups[0].Level);
        }

        await drill.Session.Upgrade.FinalizeAsync();
        await drill.SettleAsync();
    }

    /// <summary>A split that has not copied its queues can be cancelled, and no second split can start while it runs.</summary>
    public static async Task CancelledSplitAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        var options = new SplitOptions { Queues = ["q1"] };
        var split = drill.Session.Groups.SplitAsync(GroupInfo.First, options, Drill.Timeout);
        await Expect.UntilAsync(2, async () => (await drill.Session.Groups.ListAsync()).Count == 3);
        await Expect.FailsAsync(FailureReason.Invalid, drill.Session.Groups.SplitAsync(new(2), new(), Drill.Timeout));
        var refusal = await Expect.FailureOfAsync(drill.Session.Groups.CancelSplitAsync());
        Expect.Equal(refusal is null, await Expect.FailureOfAsync(split) is not null);
        await drill.SettleAsync();
    }

    /// <summary>A replica answers stale reads by itself.</summary>
    public static async Task StaleReadsAsync(Drill drill)
    {
        await drill.StartAsync(3, groups: 2);
        await drill.Session.Keys.In(new(2)).PutAsync("key", "1"u8);
        await Task.Delay(500);
        var node = drill.Pick(drill.Nodes);
        drill.Nodes.ForEach(static one => one.Host.Kill());
        node.Host.Start();
        await Expect.UntilAsync(2, () => node.Groups.Count == 2);
        await Expect.WithinAsync(4, node.Host.RunAsync(static own => own.Session.Keys.In(new(2)).Stale.GetAsync("key")));
        await Expect.WithinAsync(0.5, node.Host.RunAsync(static own => own.Session.Keys.In(new(2)).Stale.GetAsync("key")));
        Expect.That(!await node.HasAsync(ConditionKind.GroupUnavailable));
        drill.Nodes.ForEach(static one => one.Host.Start());
        await drill.SettleAsync();
    }
}
