using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Upgrades;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Groups;

/// <summary>An operator's commands for placement groups: each is carried out, or refused with its reason and without an effect.</summary>
internal static class AdminTrials
{
    public static async Task GroupOrdersAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var admin = AdminOf(cluster);
        await RefusesAsync("from 1 to", () => admin.GrowAsync(GroupInfo.GroupsMax + 1, 3, default));
        await RefusesAsync("3 or 5", () => admin.GrowAsync(2, 4, default));
        cluster[1].Commit(QueueOperation.Put(Outbox.Hold, default));
        await TakesAsync(28, RefusesAsync("a backup", () => admin.GrowAsync(3, 3, default)), slack: 4);
        cluster[1].Commit(QueueOperation.Delete(Outbox.Hold));
        await admin.GrowAsync(3, 3, default);
        await RefusesAsync("3 groups already", () => admin.GrowAsync(2, 3, default));
        await RefusesAsync("being founded", () => admin.MoveAsync(Placed, UpTo(3), default));
        await RefusesAsync("all members", () => admin.MoveAsync(GroupInfo.First, UpTo(3), default));
        await RefusesAsync("no group", () => admin.MoveAsync(new(4), UpTo(3), default));
        await cluster.PlaceAsync(PlaceOn(2, 3, 4));
        await RefusesAsync("different", () => admin.MoveAsync(Placed, UpTo(4), default));
        await RefusesAsync("different", () => admin.MoveAsync(Placed, Ids(1, 2, 2), default));
        await admin.MoveAsync(Placed, UpTo(5), default);
        Expect.That(await cluster.ReadAsync(Placed) is { IsPinned: true, Replicas: 5, Coming.Length: 2 });
        await admin.MoveAsync(Placed, [], default);
        Expect.That(await cluster.ReadAsync(Placed) is { IsPinned: false, Wanted.Length: 5 });
        cluster.Silence(3);
        await RefusesAsync("not running", () => admin.MoveAsync(Placed, UpTo(3), default));
        await ListAsync(trial, cluster.Another());
        await SplitAsync(cluster.Another());
    }

    /// <summary>
    /// A group that has lost its majority is recovered from its most advanced replica. That replica must be on a member, must not have
    /// diverged, and must be of the group's current epoch. Each recovery starts a new epoch.
    /// </summary>
    public static async Task RecoveryOrdersAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var restarts = 0;
        var recovery = new GroupRecovery(cluster.Directory, cluster.Surveyor, cluster.Router, RestartAsync);
        var place = PlaceOn(2, 3, 4, 5) with { Epoch = trial.Between(1, GroupEpoch.Max - 1) };
        await cluster.PlaceAsync(place, leader: 2, 2, 3, 4, 5);
        await RefusesAsync("cluster itself", () => recovery.OrderAsync(GroupInfo.First, false, false, default));
        await TakesAsync(0, RefusesAsync("no group", () => recovery.OrderAsync(new(3), false, false, default)));
        await RefusesAsync("has a majority", () => OrderAsync());
        cluster[2].Intercept = static _ => Outcome.Refused("");
        cluster.Edit(2, Placed, static one => one with { Commit = new(999), DigestState = DigestState.Diverged });
        cluster.Edit(3, Placed, static one => one with { Commit = new(999), Applied = new(1) });
        cluster.Edit(5, Placed, static one => one with { Commit = new(500) });
        await GivesAsync(Id(5), 0, OrderAsync(isDry: true));
        cluster.ShowFirst(leader: 1, [1, 2, 3], 4);
        await GivesAsync(Id(4), 0, OrderAsync());
        await GivesAsync(Id(4), 0, OrderAsync());
        Expect.Equal((place.Epoch + 1, 0), ((await cluster.ReadAsync(Placed)).Epoch, restarts));
        cluster[2].Intercept = null;

        // A second order starts a new recovery if the node chosen by the first order is down, or if the second order drops the data.
        await cluster.PlaceAsync(PlaceOn(2, 3).RecoverAt(Id(2), isEmptied: false), leader: 0, 3);
        cluster.Edit(3, Placed, static one => one with { Applied = new(1) });
        cluster.Silence(2);
        await GivesAsync(Id(3), 0, OrderAsync());
        await OrderAsync(drops: true);
        Expect.That(await cluster.ReadAsync(Placed) is { Epoch: 3, IsEmptied: true } && restarts == 1);
        await cluster.PlaceAsync(PlaceOn(2) with { Epoch = GroupEpoch.Max });
        await TakesAsync(0, RefusesAsync("times", () => OrderAsync(drops: true)));
        await cluster.PlaceAsync(PlaceOn(2));
        await TakesAsync(6, RefusesAsync("has a replica", () => OrderAsync()), slack: 0.5);
        foreach (var (target, isPaused) in new[] { (2UL, true), (2UL, false), (3UL, true) })
        {
            await cluster.PlaceAsync(PlaceOn(2) with { Settled = default });
            cluster[1].Commit(new SplitPlan(GroupInfo.First, new(target), [1]).Start()[1..]);
            cluster[1].Commit(isPaused ? QueueOperation.Put(SplitPlan.Closed, default) : QueueOperation.Delete(SplitPlan.Closed));
            await TakesAsync(0, OrderAsync());
            Expect.Equal(
                (target == 2 && isPaused, isPaused),
                ((await cluster.ReadAsync(Placed)).AwaitsSplit, cluster[1].Has(SplitPlan.Copying))
            );
        }

        Task<NodeId> OrderAsync(bool drops = false, bool isDry = false) => recovery.OrderAsync(Placed, drops, isDry, default);

        Task<QueueOperation[]> RestartAsync(GroupId group)
        {
            restarts++;
            return Task.FromResult<QueueOperation[]>([]);
        }
    }

    /// <summary>No group is raised to a new cluster level before every member has recorded that level in its data folder.</summary>
    public static async Task LevelsAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var disk = new SimulatedDisk(1) { IsPrompt = true };
        var folder = new FolderLevel(
            WriteAheadLog.Open(
                disk,
                new()
                {
                    Identity = new(1, Self, 1),
                    SegmentBytes = 64 << 10,
                    SectorBytes = 512,
                }
            ),
            new(Release.Current)
        );
        var upgrade = new ClusterUpgrade(cluster.First.Group, folder, cluster.Peers, cluster.Router, cluster.Directory, trial);
        cluster[1].Commit(QueueOperation.Put(SplitPlan.Key, default));
        await upgrade.FinalizeAsync(default);
        cluster.First.Status = cluster.First.Status with { Level = 1 };
        cluster.ShowFirst(leader: 1, [1, 2, 3], 4);
        await cluster.PlaceAsync(PlaceOn(2), leader: 2, 2);
        await RefusesAsync("being split", () => upgrade.FinalizeAsync(default));
        cluster[1].Commit(QueueOperation.Delete(SplitPlan.Key));
        cluster.Net[3].Release = new("0.9.0", "", 1, 10);
        await RefusesAsync("levels up to 10", () => upgrade.FinalizeAsync(default));
        cluster.Net[3].Release = Release.Current;
        Expect.Throws<WetwareException>(() => upgrade.Mark(PeerOf(5), 2));
        Expect.Equal(1, folder.Level);
        upgrade.Mark(PeerOf(4), 2);
        Expect.Equal(2, folder.Level);
        await SyncAsync(cluster, folder, upgrade);

        cluster.Net[2].Delays[StubCall.MarkLevel] = 1;
        var finalizing = upgrade.FinalizeAsync(default);
        await PassAsync(0.5);
        Expect.Equal(ClusterLevel.Min, cluster[1].Machine.Level);
        cluster.ShowFirst(leader: 1, [1, 2, 3], 4, 5);
        await TakesAsync(0.5, finalizing);
        Expect.Same([2, 3, 4, 5], cluster.Net.Take(StubCall.MarkLevel));
        Expect.Same([ClusterLevel.Max], new[] { folder.Level, cluster[1].Machine.Level, cluster[2].Machine.Level }.Distinct());
    }

    private static async Task SyncAsync(StubCluster cluster, FolderLevel folder, ClusterUpgrade upgrade)
    {
        await using var sync = new LevelSync(cluster.Net.Loop.Groups, cluster.Router, folder, upgrade, cluster.Net.Loop.Jobs);
        cluster.First.Show(leader: 2, [1, 2, 3], 4);
        sync.Observe(3);
        await PassAsync(1);

        // A follower leaves its folder and its groups at an old level. A leader raises both, but no further than to the lowest level.
        Expect.Equal((2, 1), (folder.Level, cluster[1].Machine.Level));
        cluster.First.Show(leader: 1, [1, 2, 3], 4);
        await PassAsync(1);
        cluster.First.Status = cluster.First.Status with { Level = ClusterLevel.Min };
        await PassAsync(1);
        var requests = cluster[1].Requests;
        await sync.AlignAsync([GroupInfo.First], default);
        await RestsAsync(cluster.Net.Connected.Count());
        Expect.Equal((ClusterLevel.Min, ClusterLevel.Min, requests), (folder.Level, cluster[1].Machine.Level, cluster[1].Requests));
    }

    private static GroupAdmin AdminOf(StubCluster cluster) =>
        new(
            cluster.Directory,
            cluster.Peers,
            cluster.Sites,
            new(cluster[1].KeysOf(GroupDirectory.Service), cluster.Router, static () => Task.FromResult<List<GroupId>>([])),
            cluster.Router
        );

    private static async Task RefusesAsync(string reason, Func<Task> order) =>
        Expect.Says(reason, (await Expect.ThrowsAsync<WetwareException>(Task.Run(order))).Message);

    private static async Task ListAsync(Trial trial, StubCluster cluster)
    {
        for (var round = 0; round < 20; round++)
        {
            int[] voters = [2, 3, 4, 5];
            var (silent, late) = (trial.Some(voters, 0.3), trial.Pick(voters));
            await cluster.PlaceAsync(PlaceOn(voters), leader: 2, voters);
            cluster.Silence([.. silent]);
            cluster.Edit(late, Placed, static one => one with { IsReady = false });
            var info = (await AdminOf(cluster).ListAsync(default))[1];
            Expect.Equal(Id(silent is [] or [not 2] ? 2 : 0), info.Leader);
            Expect.Same(Ids(silent.Contains(2) ? silent : silent.Union([late])), info.Down);
        }
    }

    private static async Task SplitAsync(StubCluster cluster)
    {
        var admin = AdminOf(cluster);
        await cluster.PlaceAsync(PlaceOn(2, 3, 4), leader: 2, 2, 3, 4);
        cluster.AddQueue(1, "queue");
        cluster.AddQueue(2, "placed");
        cluster.AddQueue(2, "queue", isEntered: false);
        await RefusesAsync("no group", () => OrderAsync(0, 3));
        await RefusesAsync("no group", () => OrderAsync(2, 2));
        await RefusesAsync("at most", () => OrderAsync(1, GroupInfo.GroupsMax + 1));
        await RefusesAsync("changed meanwhile", () => OrderAsync(1, GroupInfo.GroupsMax));
        await RefusesAsync("3 or 5", () => OrderAsync(1, 3, replicas: 4));
        await RefusesAsync("no queue", () => OrderAsync(2, 3));
        Expect.Same(["placed"], await admin.SplitAsync(Placed, new(3), ["placed"], 3, isDry: true, default));
        cluster.Silence(3, 4, 5);
        await RefusesAsync("needs 3", () => OrderAsync(1, 3));
        cluster.Silence(4, 5);
        Expect.Same(["queue", "queue"], [.. await OrderAsync(1, 3), .. await OrderAsync(1, 3)]);
        await RefusesAsync("being split", () => OrderAsync(1, 4));
        cluster[1].Commit(QueueOperation.Put(SplitPlan.Copying, new byte[] { 20 }));
        Expect.InOrder(
            [(null, 0), (null, 0), (GroupInfo.First, 20)],
            (await admin.ListAsync(default)).Select(static one => (one.SplitFrom, one.SplitPercent))
        );
        await admin.CancelSplitAsync(default);
        Expect.That(!cluster[1].Has(SplitPlan.Copying));
        cluster[1].Commit(QueueOperation.Put(SplitPlan.Closed, default));
        await RefusesAsync("cannot be cancelled", () => admin.CancelSplitAsync(default));

        Task<string[]> OrderAsync(ulong source, ulong target, int replicas = 5) =>
            admin.SplitAsync(new(source), new(target), ["queue"], replicas, isDry: false, default);
    }
}
