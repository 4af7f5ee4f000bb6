using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Control.Founding;
using Wetware.Host.Membership;
using Wetware.Membership.Routing;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Joining;

/// <summary>How a cluster is founded, and what a node does when it meets another cluster with the same name.</summary>
internal static class FoundingTrials
{
    /// <summary>
    /// A majority counts as lost if at least half the voters have returned without data, either at their old address or with their old key.
    /// </summary>
    public static void Evidence(Trial trial)
    {
        var own = new Lineage([History], isWritten: true);
        var voters = trial.Between(1, 6);
        var fates = Enumerable
            .Range(2, voters - 1)
            .Select(node =>
                trial.Pick<(bool IsLost, PeerRecord[] Records)>(
                    (false, []),
                    (false, [RecordOf(node, 30, own), RecordOf(node + 10, node, Lineage.None)]),
                    (true, [RecordOf(node, 30, Lineage.None)]),
                    (true, [RecordOf(node + 10, node, Lineage.None)])
                )
            )
            .ToList();
        var rivals = trial.Vary(0.2, 0, 1, 3, 4);
        PeerRecord[] others =
        [
            .. fates.SelectMany(static one => one.Records),
            RecordOf(20, 20, new([9], false)),
            .. Enumerable.Range(21, rivals).Select(static node => RecordOf(node, node, new([8], true))),
        ];
        var status = new GroupStatus
        {
            Group = GroupInfo.First,
            Node = Id(trial.Vary(0.2, 1, 9)),
            Leader = Id(trial.Vary(0.2, 0, 1)),
            Voters = UpTo(voters),
        };
        var isLost = status.Node == Self && status.Leader == NodeId.None && 2 * fates.Count(static one => one.IsLost) >= voters;
        Expect.Equal(
            rivals > 0 ? ConditionKind.OtherCluster
                : isLost ? ConditionKind.MajorityLost
                : null,
            ClusterEvidence.Judge(own, status, DirectoryOf(voters), others, "").Condition?.Kind
        );
    }

    public static void Founding(Trial trial)
    {
        var voters = trial.Pick([], [], Ids(1), Ids(2), Ids(1, 2));
        var node = Cores.Create(new() { Voters = voters }, applied: (ulong)voters.Length);
        var disk = new StubOutputs { Trouble = trial.Pick(DiskFault.None, DiskFault.Full) };
        var state = new MemoryGroup();
        var founding = new GroupFounding(GroupInfo.First, node, state.Machine, disk, ClusterLevel.Max);
        founding.Lead();
        Expect.Equal(voters.SequenceEqual([Self]), node.SoftState.Role != Role.Follower);
        bool? isFounded = null;
        founding.Found(InfoOf(1), DateTimeOffset.UnixEpoch, result => isFounded = result);
        Expect.Equal(voters.IsEmpty && disk.Trouble == DiskFault.None, isFounded);

        // A node abandons its own cluster for another only if it has no data and no unapplied entries.
        if (isFounded == false)
        {
            Expect.Throws<GaveWayException>(() => founding.GiveWay());
            state.Commit(QueueOperation.Put("key"u8.ToArray(), default));
        }

        Expect.That(!founding.GiveWay());
    }

    public static async Task OtherClustersAsync(Trial trial)
    {
        var node = await StubCluster.StartNodeAsync();
        var layers = node.Running!.Layers;
        var consensus = layers.Consensus;
        Expect.Equal(ClusterLevel.Max, consensus.Group.Status.Level);
        var history = consensus.Group.Directory.History;
        var table = new TableView(new RoutingTable().Snapshot());
        var watch = new ClusterWatch(consensus, table, layers.Env.Folder, trial);
        Show(Lineage.None);
        await GivesAsync(false, 1, watch.IsExpectedAsync(Seconds(1), default));
        await CancelsAsync(stop => watch.IsExpectedAsync(Seconds(1), stop));
        var listening = new Founder(consensus, watch, trial).RunAsync(Seconds(9), default);
        Show(new([history], false));
        await TakesAsync(0, listening);
        Expect.Equal("Listens Belongs", trial.TakeLog());

        var announced = new List<bool>();
        var running = watch.RunAsync(one => announced.Add(one.IsWritten), default);
        await node.Session.Keys.PutAsync("key", "value"u8.ToArray());

        // The same advice is logged once a minute, but advice of another kind is logged at once.
        Show(new([2], true));
        await PassAsync(59);
        Expect.Equal((ConditionKind.OtherCluster, "ClusterAdvice"), (consensus.Conditions.Cluster?.Kind, trial.TakeLog()));
        await PassAsync(4);
        Expect.Equal("ClusterAdvice", trial.TakeLog());
        table.Publish(new RoutingTable().Snapshot());
        await PassAsync(1.1);
        Expect.Equal(null, consensus.Conditions.Cluster);
        Show(new([2, history], true));
        await PassAsync(3);
        Expect.Equal("Superseded ClusterAdvice", trial.TakeLog());
        Expect.That(consensus.Group.Refusal is not null && !running.IsCompleted && announced is [false, true]);

        // A superseded node still refuses to serve after a restart, but not once its log is gone.
        Show(Lineage.None);
        await CancelsAsync(stop => watch.RunAsync(static _ => { }, stop));
        new ClusterFencing(new StubGroup(GroupInfo.First).Group, layers.Env.Folder, trial).Resume();
        Expect.Equal("Superseded", trial.TakeLog());
        await node.DisposeAsync();

        // The group of a stopped node keeps the status that it is given. Followers leave the advice to their leader.
        Show(new([2], true));
        var group = new StubGroup(consensus.Group);
        foreach (var (leader, logged) in new[] { (2, ""), (0, "ClusterAdvice") })
        {
            group.Show(leader, [1, 2]);
            await PassAsync(2);
            Expect.Equal(logged, trial.TakeLog());
        }

        using var blank = new Wetware.Queue.QueueMachine();
        group.Status = group.Status with { Digest = blank.Digest };
        await Expect.WithinAsync(1.1, running);

        void Show(Lineage other)
        {
            var records = new RoutingTable();
            records.Upsert(RecordOf(2, 2, other), 0);
            records.Upsert(new(Profile.Create(consensus.Self.Peer, "own", [], []).With(new([history], false)), new(1), 1, 10_000), 0);
            table.Publish(records.Snapshot());
        }
    }
}
