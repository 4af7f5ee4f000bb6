using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Control.Groups;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Groups;

/// <summary>The background work of the control plane.</summary>
internal static class UpkeepTrials
{
    public static async Task ControllerAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var controller = new GroupController(
            cluster.Net.Loop,
            cluster.First.Group,
            cluster.Directory,
            cluster.Peers,
            cluster.Router,
            cluster.Surveyor,
            trial
        );
        var leader = cluster.Net[2];
        await cluster.PlaceAsync(PlaceOn(2, 3, 4), leader: 2, 2, 3, 4);
        await RoundAsync(isBusy: false, steers: false);
        await cluster.PlaceAsync(PlaceOn(3, 2), leader: 2, 2, 3);
        await RoundAsync(isBusy: true, steers: false, "GroupMoves");

        // A move that makes no progress is logged once a minute, with the reason that the group's leader gives.
        await cluster.PlaceAsync(PlaceOn(2, 3, 4) with { Coming = Ids(4), Epoch = 1 }, leader: 2, 2, 3);
        leader.Note = "has not caught up";
        foreach (var (seconds, logged) in new[] { (trial.Pick(35, 61), ""), (35, ""), (35, "GroupsWait"), (1, "") })
        {
            await PassAsync(seconds);
            await RoundAsync(isBusy: true, steers: true, logged);
        }

        Expect.Says(leader.Note, trial.LastMessage);
        Expect.InOrder([Placed, "2 3 4", ""], leader.Asked);
        foreach (var epoch in (int[])[0, 1])
        {
            leader.SteeredIndex = GroupEpoch.Start(epoch);
            await RoundAsync(isBusy: true, steers: true);
            Expect.Equal((epoch == 0, 0), ((await cluster.ReadAsync(Placed)).IsMoving, cluster[2].Requests));
        }

        await RoundAsync(isBusy: false, steers: true);
        await cluster.PlaceAsync(PlaceOn(2, 3, 4), leader: 0, 2);
        await RoundAsync(isBusy: true, steers: false);
        Expect.That(cluster.First.Group.Alert.IsFound);

        // A new group gets the level of the cluster before clients can reach it.
        await cluster.PlaceAsync(PlaceOn(2, 3, 4) with { Settled = default }, leader: 2, 2, 3, 4);
        foreach (var index in (ulong[])[0, 5])
        {
            leader.SteeredIndex = index;
            await RoundAsync(isBusy: true, steers: true);
            Expect.Equal(
                (index, index > 0 ? ClusterLevel.Max : 1),
                ((await cluster.ReadAsync(Placed)).Settled.Value, cluster[2].Machine.Level)
            );
        }

        // Node 5 has left. If it has committed beyond the end of the move, it deletes its replica only once that end is raised.
        await cluster.PlaceAsync(PlaceOn(2, 3, 4), leader: 2, 2, 3, 4, 5);
        foreach (var (commit, isLeftOver, settled) in new[] { (1UL, false, 1UL), (2UL, true, 5UL), (2UL, false, 5UL) })
        {
            cluster.Edit(5, Placed, one => one with { Commit = new(commit) });
            await RoundAsync(isBusy: isLeftOver, steers: isLeftOver);
            Expect.Equal(settled, (await cluster.ReadAsync(Placed)).Settled.Value);
        }

        Expect.Equal(1U, cluster.AddQueue(2, "kept").Value);
        await ReopenAsync(cluster);

        async Task RoundAsync(bool isBusy, bool steers, string logged = "") =>
            Expect.Equal(
                (isBusy, steers, logged),
                (await controller.RunRoundAsync(default), cluster.Net.Take(StubCall.Steer) is [2], trial.TakeLog())
            );
    }

    /// <summary>
    /// A stopping node waits while its vote can still move to another member. Each case also says whether it must warn of an incomplete
    /// handover.
    /// </summary>
    public static async Task HandoversAsync(Trial trial)
    {
        const string Incomplete = "HandoverIncomplete";
        var model = await StubCluster.CreateAsync();
        await StopAsync(leaves: false, voters: 3, members: 3, seconds: 0, "", static one => one.Net[2].IsFrozen = true);
        await StopAsync(leaves: false, voters: 2, members: 2, seconds: 0, Incomplete);
        await StopAsync(leaves: false, voters: 2, members: 2, seconds: 0, "", static one => one.Silence(2));
        await StopAsync(leaves: false, voters: 2, members: 2, seconds: 1, "", static one => one.Net[2].IsFrozen = true);
        await StopAsync(leaves: false, voters: 2, members: 3, seconds: 0, Incomplete, static one => one.Silence(3));
        await StopAsync(leaves: false, voters: 5, members: 5, seconds: 0, "");
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 0, "", static one => one.Silence(3, 4));
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 1, $"HandingOver {Incomplete}");
        Expect.Says("one failure less", trial.LastMessage);
        Expect.Says("the timeout", trial.LastMessage);
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 1, Incomplete, static one => one.Net[2].IsFrozen = true);
        await StopAsync(leaves: false, voters: 3, members: 3, seconds: 1, $"HandingOver {Incomplete}", static one =>
            one.First.Status = one.First.Status with { IsJoint = true }
        );
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 0.3, "HandingOver", later: static one =>
            one.ShowFirst(2, [2, 3, 4], 1)
        );
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 0.3, "HandingOver", later: static one => one.Silence(4));
        await StopAsync(leaves: false, voters: 3, members: 4, seconds: 0.3, $"HandingOver {Incomplete}", later: static one =>
            one.Silence(3, 4)
        );
        await StopAsync(
            leaves: true,
            voters: 2,
            members: 2,
            seconds: 0.3,
            "HandingOver",
            static one => one.Silence(2),
            static one =>
            {
                one.Silence();
                one.ShowFirst(2, [2]);
            }
        );
        await StopAsync(leaves: true, voters: 1, members: 1, seconds: 0, Incomplete);
        Expect.Says("needs 1 of", trial.LastMessage);
        Expect.Equal(
            Departure.Released,
            await StopAsync(leaves: true, voters: 3, members: 3, seconds: 1, "HandingOver", later: static one =>
                one.ShowFirst(2, [2, 3], 1)
            )
        );

        async Task<Departure> StopAsync(
            bool leaves,
            int voters,
            int members,
            double seconds,
            string logged,
            Action<StubCluster>? before = null,
            Action<StubCluster>? later = null
        )
        {
            var cluster = model.Another(leaves);
            cluster.First.Group.Directory.KeepOnly(new() { Voters = UpTo(members) });
            cluster.ShowFirst(leader: 1, [.. Enumerable.Range(1, voters)], [.. Enumerable.Range(1, members).Skip(voters)]);
            before?.Invoke(cluster);
            var handover = new VoteHandover(cluster.Net.Loop, cluster.First.Group, cluster.Surveyor, leaves, trial);
            await TakesAsync(0, handover.FinishAsync(default));
            handover.Begin();
            using var limit = new CancellationTokenSource(Seconds(1));
            var finishing = TakesAsync(seconds, handover.FinishAsync(limit.Token));
            await PassAsync(0.25);
            Expect.Equal(leaves ? Departure.Leaving : Departure.Stopping, cluster.First.Group.Departure);
            later?.Invoke(cluster);
            await finishing;
            Expect.Equal(logged, trial.TakeLog());
            return cluster.First.Group.Departure;
        }
    }

    /// <summary>
    /// While the leader signals an alert (that something in the cluster is wrong), a ready node reports the health conditions of other
    /// members. A member's memory alarm affects only that member's groups.
    /// </summary>
    public static async Task AlertsAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var alert = cluster.First.Group.Alert;
        await cluster.PlaceAsync(PlaceOn(1, 2, 3), leader: 0, 2);
        cluster.First.Group.Mismatch = new(
            DigestState.Agreed,
            new(ConditionKind.DigestMismatch, new(GroupInfo.First), "") { Replica = Self }
        );
        cluster.First.HearAlarm(MemoryAlarms.Data);
        await using var monitor = new ClusterMonitor(cluster.First.Group, cluster.Surveyor, cluster.Net.Loop.Jobs);
        cluster.Edit(2, Placed, static one => one with { Conditions = [new(ConditionKind.LogForked, default, "") { Replica = one.Node }] });
        for (var round = 0; round < 20; round++)
        {
            var (isRaised, isReady, full) = (round == 0 || trial.Chance(0.7), trial.Chance(0.7), trial.Some([trial.Between(3, 5)], 0.8));
            cluster.ShowFirst(isReady ? 1 : 0, [1, 2, 3], 4, 5);
            full.ToList()
                .ForEach(node =>
                    cluster.Edit(node, GroupInfo.First, static one =>
                        one with
                        {
                            Conditions = [new(ConditionKind.MemoryFull, default, "")],
                        }
                    )
                );
            alert.Tick(isLeader: true, isRaised);
            await PassAsync(1.2);
            Expect.Same(
                isRaised && isReady ? [ConditionKind.GroupUnavailable, ConditionKind.LogForked] : [],
                monitor.Conditions.Select(static one => one.Kind)
            );
            Expect.Equal(isRaised && isReady && full is [> 3] ? MemoryAlarms.None : MemoryAlarms.Data, monitor.AlarmsOf(Placed));
        }
    }

    /// <summary>
    /// Only one owner at a time can suspend outbox delivery. The hold lasts while its owner lives, and the owner notices if it was broken.
    /// </summary>
    public static async Task HoldsAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var (first, second, state) = (new DeliveryHold(cluster.Router), new DeliveryHold(cluster.Router), cluster[1]);
        state.Intercept = static request => request.Kind == RequestKind.Command ? Outcome.Refused("") : null;
        await TakesAsync(0, Expect.FailsAsync(FailureReason.Storage, first.AddAsync(GroupInfo.First, default)));
        state.Intercept = request => request.Kind == RequestKind.Command ? state.Apply(request) with { Kind = OutcomeKind.Unknown } : null;
        await TakesAsync(0, first.AddAsync(GroupInfo.First, default));
        state.Intercept = null;
        await TakesAsync(60, Expect.FailsAsync(FailureReason.Conflict, second.AddAsync(GroupInfo.First, default)), slack: 0.2);
        await first.RequireUnbrokenAsync(default);
        state.Commit(QueueOperation.Delete(Outbox.Hold));
        await PassAsync(trial.Between(4, 9));
        await TakesAsync(0, second.AddAsync(GroupInfo.First, default));
        await Expect.FailsAsync(FailureReason.Unavailable, first.RequireUnbrokenAsync(default));
        foreach (var hold in new[] { first, second })
        {
            await TakesAsync(0, hold.DisposeAsync().AsTask());
            Expect.Equal(hold == first, state.Has(Outbox.Hold));
        }
    }

    /// <summary>
    /// A node's cached copy of the directory of groups never goes back to an older version. Refreshing it costs one read if nothing has
    /// changed.
    /// </summary>
    public static async Task DirectoryReadsAsync(Trial trial)
    {
        var (current, stale) = (new MemoryGroup(), new MemoryGroup());
        var directory = new GroupDirectory(current.KeysOf(GroupDirectory.Service), stale.KeysOf(GroupDirectory.Service));
        var place = PlaceOn(trial.Between(2, 5));
        Expect.That(await directory.WriteAsync([place], [], default) && !await directory.WriteAsync([place], [], default));
        Expect.Equal(0, (await directory.ReadAsync(isLinear: false)).Count);
        place = (await directory.ReadAsync()).Single();
        var requests = current.Requests;
        await directory.ReadAsync();
        Expect.Equal((requests + 1, null), (current.Requests, directory.WhyNeeded(Self)));
        current.Commit(QueueOperation.Put(Outbox.Hold, default));
        Expect.That(await directory.WriteAsync([place.MoveTo([Self])], [], default));
        await directory.ReadAsync();
        stale.Commit(QueueOperation.Put(GroupDirectory.KeyOf(Placed), place.Encode()));
        while (stale.Machine.Current.Revision <= current.Machine.Current.Revision)
        {
            stale.Commit(QueueOperation.Put(GroupDirectory.Version.ToArray(), default));
        }

        await directory.ReadAsync(isLinear: false);
        Expect.Says("1 groups", directory.WhyNeeded(Self));
    }

    /// <summary>
    /// After a recovery, only queues that are in both the group and the directory remain. Only the current controller may decide that.
    /// </summary>
    private static async Task ReopenAsync(StubCluster cluster)
    {
        var place = await cluster.PlaceAsync(PlaceOn(2).RecoverAt(Id(2), isEmptied: false));
        cluster.AddQueue(2, "deleted", isEntered: false);
        cluster[1].Commit(QueueOperation.Put(DirectoryKey.Of("lost"), QueueIdCodec.Encode(new(9) { Group = Placed })));
        await Expect.FailsAsync(
            FailureReason.Unavailable,
            new GroupOpening(cluster.Router, place with { Revision = 1 }, Id(2)).RunAsync(ClusterLevel.Max, default)
        );
        await Expect.WithinAsync(0.1, new GroupOpening(cluster.Router, place, Id(2)).RunAsync(ClusterLevel.Max, default));
        Expect.Same(["kept"], cluster[2].Machine.Ask(QueueQuery.Queues).Queues.Select(static one => one.Name));
        Expect.That(cluster[1].Has(DirectoryKey.Of("kept")) && !cluster[1].Has(DirectoryKey.Of("lost")));

        // An emptied group does not use the numbers of its lost queues again.
        place = await cluster.PlaceAsync(place with { Id = new(3), IsEmptied = true });
        await new GroupOpening(cluster.Router, place, Id(2)).RunAsync(ClusterLevel.Min, default);
        Expect.That(cluster.AddQueue(3, "new").Value > 1_000);
    }
}
