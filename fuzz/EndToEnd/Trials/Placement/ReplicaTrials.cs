using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>How a node founds, deletes and recovers its replicas. Each recovery of a group starts a new epoch of that group.</summary>
internal static class ReplicaTrials
{
    private const int ElectionTicks = 25;

    private static GroupPlace Home => PlaceOn(1, 2, 3);

    public static void ReplicaLives(Trial trial)
    {
        Found(trial);
        Delete(trial);
        foreach (var isEmptied in (bool[])[false, true])
        {
            Recover(trial, isEmptied, failsFirst: false);
            Recover(trial, isEmptied, failsFirst: true);
            Damage(trial, isInHeader: isEmptied);
        }

        GiveWay(trial);
    }

    private static ReplicaNode Empty(Trial trial) => new(new((ulong)trial.Between(1, 1_000)) { IsPrompt = true });

    /// <summary>Creates a follower whose state has one key, written by log entry 2.</summary>
    private static ReplicaNode Follower(Trial trial)
    {
        var node = Empty(trial).Reach(Home with { Settled = default });
        node.Append(isCommitted: true);
        Expect.Equal((1, 3, History), (node.Run().Keys, node.Group!.Directory.Members.Count(), node.Group.Directory.History));
        return node;
    }

    private static void Found(Trial trial)
    {
        // The only voter leads after a restart only if its log reaches the index that the directory of groups has recorded (Settled).
        var node = Empty(trial).Reach(PlaceOn(1) with { Settled = default }).Run(ElectionTicks).Restart();
        foreach (var isCurrent in (bool[])[false, true])
        {
            Expect.That(node.Follow(PlaceOn(1) with { Settled = new(isCurrent ? 2UL : 3) }));
            Expect.Equal(isCurrent, node.Run(ElectionTicks).Group!.Status.IsLeader);
        }

        node = Empty(trial);
        Expect.That(Enumerable.Range(2, 20).All(id => !node.Follow(new(new((ulong)id), 3, [Self]))));
        Expect.Equal(16, node.Count);
    }

    private static void Delete(Trial trial)
    {
        var node = Follower(trial);
        var away = PlaceOn(2, 3, 4) with { Settled = new(2) };
        Expect.That(node.Follow(away with { Coming = Ids(4) }) && node.Follow(away with { Settled = new(1) }));

        // The group writes to this replica again while the replica's deletion marker is being stored.
        Expect.That(!node.Follow(away));
        node.Append(isCommitted: true);
        Expect.Equal((2, 1), (node.Run().Keys, node.Snapshots.Length));
        away = away with { Settled = new(3) };
        Expect.That(node.Reach(away) is { Count: 0, Stored.StoredLast.Value: 4, Snapshots.Length: 1 });
        node = node.Restart();
        Expect.That(node.Count == 0 && node.Follow(Home));
        Expect.That(node.Run().Group!.Status is { Voters: [], Commit.Value: 0 });

        // A snapshot from before the deletion is ignored.
        node.Receive(
            new()
            {
                Type = MessageType.MsgSnap,
                Term = new(5),
                Snapshot = new(new(new(3), new(1), new() { Voters = UpTo(3) }), new byte[1]),
            }
        );
        Expect.Equal(1UL, node.Run().Group!.Status.Term.Value);
        node.Receive(new() { Type = MessageType.MsgHeartbeat, Term = new(5) });
        Expect.That(!node.Follow(away) && node.Run().Follow(away) && node.Run().Count == 0);
    }

    private static void Recover(Trial trial, bool isEmptied, bool failsFirst)
    {
        var node = Follower(trial);
        var place = Home.RecoverAt(Self, isEmptied);
        node.Append(isCommitted: false);
        node.Append(isCommitted: false);
        Expect.That(!node.Follow(place) && node.Run().Keys == 1);
        if (failsFirst)
        {
            node.Disk.Capacity = 0;
            Expect.That(!node.Follow(place) && node.Run().Count == 0);
            node.Disk.Capacity = long.MaxValue;
            Expect.That(node.Follow(Home) && node.Count == 0);

            // A replica that is loaded again first applies its log.
            Expect.That(isEmptied || (!node.Follow(place) && node.Run().Keys == 1));
        }

        var status = node.Reach(place).Run(ElectionTicks).Group!.Status;
        Expect.Equal(
            (true, 1, 1, isEmptied ? 0 : 3),
            (status.IsLeader, GroupEpoch.Of(status.Term), GroupEpoch.Of(status.Applied), node.Keys)
        );
        Expect.That(node.Follow(place.SettleAt(status.Applied)));
        Expect.Equal(isEmptied ? 0 : 3, node.Restart().Keys);
    }

    /// <summary>A replica of an earlier epoch stays until the new epoch is founded.</summary>
    private static void GiveWay(Trial trial)
    {
        var node = Follower(trial);
        var place = Home.RecoverAt(Id(2), isEmptied: false);
        Expect.That(node.Follow(place) && node.Run().Keys == 1);
        place = place.SettleAt(new(GroupEpoch.Start(1))).MoveTo(UpTo(3));
        node.Append(isCommitted: true);
        Expect.That(!node.Follow(place) && node.Run().Keys == 2);
        Expect.That(node.Reach(place) is { Count: 1, Keys: 0, Stored.StoredLast.Value: 4 } && node.Follow(place));

        // A node that has already seen a Raft term of an epoch must not found that epoch again.
        node.Receive(new() { Type = MessageType.MsgHeartbeat, Term = new(GroupEpoch.Start(1)) });
        Expect.That(node.Run().Follow(Home.RecoverAt(Self, isEmptied: true)) && node.Run().Group!.Status.Voters.IsEmpty);
        Expect.Same([Self], Empty(trial).Reach(Home.RecoverAt(Self, isEmptied: true)).Group!.Status.Voters);
    }

    /// <summary>A damaged replica stops the node, or stays down if it awaits a repair. It cannot be the survivor of a recovery.</summary>
    private static void Damage(Trial trial, bool isInHeader)
    {
        var node = Follower(trial).Restart(isDamaged: true);
        Expect.Equal(1, node.Count);
        var file = node.Snapshots.Single();
        var bytes = node.Disk.Contents(file);
        bytes.AsSpan(isInHeader ? 20 : bytes.AsSpan().IndexOf(InfoOf(2).Encode())).Fill(0x55);
        node.Disk.Replace(file, bytes);
        Expect.That(ConsensusStore.DamageIn(Expect.Throws<Exception>(() => node.Restart())) is not null);
        node = node.Restart(isDamaged: true);
        Expect.That(node.Follow(Home) && !node.Follow(Home.RecoverAt(Self, isEmptied: false)) && node.Run().Count == 0);
        Expect.That(node.Reach(Home with { Epoch = 1 }) is { Count: 1, Keys: 0 });
    }
}
