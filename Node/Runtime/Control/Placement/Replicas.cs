using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Control.Placement;

/// <summary>
/// Starts, bootstraps (founds) and deletes this node's replicas of placement groups (the Raft groups other than group 1), as the placement
/// directory says. They share the log, the Raft loop and the connections of group 1. A group's epoch counts its recoveries from a lost
/// majority. Only the Raft loop uses this class. It has no clock and never waits, so that it also runs in virtual time.
/// </summary>
internal sealed class Replicas(
    NodeId self,
    RaftGroups groups,
    WriteAheadLog log,
    LogWriter writer,
    IPeerLinks links,
    IReplicaHost host,
    ILogger logger
)
{
    /// <summary>
    /// The maximum number of replicas that are founded or deleted at the same time. Each occupies a thread for a few syncs. Others wait for
    /// a later call of <c>Follow</c>.
    /// </summary>
    private const int StoringMax = 16;

    private readonly Dictionary<GroupId, RawNode> _cores = [];
    private readonly HashSet<GroupId> _storing = [];

    /// <summary>The stored replicas that do not run, because they are damaged or from an earlier epoch.</summary>
    private readonly HashSet<GroupId> _halted = [];

    /// <summary>Groups whose snapshots await a repair. If one cannot be loaded, its replica stays down, and the others run.</summary>
    public IReadOnlySet<GroupId> Damaged { get; init; } = new HashSet<GroupId>();

    /// <summary>Stores the evidence of old copies of data folders; null for none.</summary>
    public FolderStamp? Stamp { get; init; }

    /// <summary>
    /// Starts the replicas that are stored in the log. This happens before the Raft loop starts, so it needs no quorum of group 1.
    /// </summary>
    /// <exception cref="StorageException">A replica is too damaged to start.</exception>
    public void StartStored(string folder)
    {
        foreach (var stored in log.Groups.Where(static group => group.Id != GroupInfo.First).ToArray())
        {
            if (stored.LacksSnapshot && Damaged.Contains(stored.Id))
            {
                _halted.Add(stored.Id);
                continue;
            }

            ConsensusStore.RequireSnapshot(stored, folder);
            ConsensusStore.Mend(log, stored, folder);
            if (VacantStorage.IsVacant(stored))
            {
                log.Snapshots.Prune(stored);
            }
            else
            {
                _ = Start(stored);
            }
        }
    }

    /// <summary>
    /// Starts, founds or deletes this node's replica of a group, as its entry in the placement directory says. Must be called by an event
    /// of the Raft loop.
    /// </summary>
    /// <param name="place">
    /// The entry, from a linearizable read that was made since this process started. A stale entry could found a group for the second time.
    /// </param>
    /// <param name="members">The members of the cluster.</param>
    /// <returns>Whether nothing remains to do. Otherwise, call it again soon.</returns>
    public bool Follow(GroupPlace place, MemberDirectory members)
    {
        Invariant.Check(place.Id != GroupInfo.First);

        var core = _cores.GetValueOrDefault(place.Id);
        if (_storing.Contains(place.Id) || _storing.Count == StoringMax)
        {
            return false;
        }

        if (place.Epoch > 0 && FollowEpoch(place, members) is { } isDone)
        {
            return isDone;
        }

        if (_halted.Contains(place.Id))
        {
            return true;
        }

        if (!place.IsAt(self))
        {
            // The group moves away from this node, and the replica is deleted only after the move has ended. If the replica has committed
            // entries beyond the index at which the move ended (Settled), the group has come back to this node, and the directory entry is
            // outdated.
            return core is null || place.IsMoving || core.HardState.Commit > place.Settled || Delete(place, core);
        }

        core ??= Start(log.Group(place.Id));
        if (core.LastIndex == LogIndex.Zero && place is { IsFounded: false, Epoch: 0 })
        {
            Found(place, core, members);
            return false;
        }

        // A single voter may lead only if its log reaches the end of the last move. A shorter log may be an old copy of the data folder,
        // from before other voters were added.
        if (core.LastIndex >= place.Settled && GroupEpoch.Of(core.LastIndex) == place.Epoch)
        {
            core.LeadAlone();
        }

        return true;
    }

    private RawNode Start(GroupLog stored)
    {
        var config = host.Configure(ConsensusStore.Configure(stored, self, seed: 0));
        var isVacant = VacantStorage.IsVacant(stored);
        if (isVacant)
        {
            // An empty replica ignores elections in any case.
            Stamp?.Forget(stored.Id);
        }

        config = config with { Marks = Stamp?.Of(stored.Id) };
        var core = new RawNode(
            isVacant ? config with { Storage = new VacantStorage(stored), Applied = LogIndex.Zero } : config with { WaitsAlone = true }
        );
        var group = host.Open(
            (replicated, settings) =>
            {
                var placed = settings with { IsPlaced = true, Vacated = isVacant ? stored.StoredLast : LogIndex.Zero };
                return new RaftGroup(stored.Id, core, replicated, new MemberDirectory(), links, writer, placed, logger);
            }
        );
        if (!isVacant && stored.LatestSnapshot is { } snapshot)
        {
            try
            {
                writer.ReadSnapshot(stored.Id, snapshot, state => group.Start(snapshot, state));
            }
            catch (Exception damage) when (damage is IOException or LogFormatException && Damaged.Contains(stored.Id))
            {
                Invariant.Check(_halted.Add(stored.Id));
                host.Close(group);
                return core;
            }
        }

        groups.Add(group);
        _cores.Add(stored.Id, core);
        return core;
    }

    /// <summary>
    /// Bootstraps this node's replica of a new group. All founders start from the same snapshot, so any majority of them can elect a
    /// leader.
    /// </summary>
    private void Found(GroupPlace place, RawNode core, MemberDirectory members)
    {
        var start = new SnapshotMetadata(new LogIndex(1), new Term(1), ConfState.OfVoters([.. place.Wanted.Order()]));
        Store(place.Id, start, FoundersOf(place, members).Save, stored => core.TryFound(stored));
    }

    private static MemberDirectory FoundersOf(GroupPlace place, MemberDirectory members)
    {
        var founders = new MemberDirectory { Histories = members.Histories };
        foreach (var member in place.Wanted.Select(members.Find).OfType<MemberInfo>())
        {
            founders.Set(member);
        }

        return founders;
    }

    /// <summary>
    /// Founds the new epoch of a recovered group, or deletes a replica from an earlier epoch. Returns null if neither is needed, and
    /// otherwise the result for <c>Follow</c>.
    /// </summary>
    private bool? FollowEpoch(GroupPlace place, MemberDirectory members)
    {
        var isFounder = !place.IsFounded && place.IsAt(self);
        if (!isFounder && !_cores.ContainsKey(place.Id) && !_halted.Contains(place.Id))
        {
            return null;
        }

        var group = groups.Find(place.Id);
        var stored = log.Group(place.Id);
        if (GroupEpoch.Of(stored.StoredLast) >= place.Epoch || (!isFounder && VacantStorage.IsVacant(stored) && !stored.LacksSnapshot))
        {
            return null;
        }

        if (isFounder)
        {
            if (GroupEpoch.Of(stored.HardState.Term) >= place.Epoch)
            {
                return true;
            }

            Refound(place, group ?? (place.IsEmptied ? null : Restart(stored)), stored, FoundersOf(place, members));
        }
        else if (!place.IsFounded)
        {
            // The replica from before the recovery is kept until the new epoch is founded. If the founder fails, the next recovery needs
            // it.
            return true;
        }
        else if (group is null || TryStop(group))
        {
            _halted.Add(place.Id);
            Store(place.Id, new(stored.StoredLast.Next, Term.Zero, ConfState.Empty), new MemberDirectory().Save, mark =>
            {
                writer.Replace(stored, mark);
                _halted.Remove(place.Id);
                Log.ReplicaDeleted(logger, place.Id.Value);
            });
        }

        return false;
    }

    /// <summary>Starts a stopped replica again, after the first snapshot of its new epoch could not be stored.</summary>
    private RaftGroup? Restart(GroupLog stored)
    {
        if (!Damaged.Contains(stored.Id))
        {
            _halted.Remove(stored.Id);
            _ = Start(stored);
        }

        return groups.Find(stored.Id);
    }

    /// <summary>
    /// Replaces the log by the first snapshot of a new epoch. That snapshot includes all stored entries, even those not known to be
    /// committed.
    /// </summary>
    private void Refound(GroupPlace place, RaftGroup? group, GroupLog stored, MemberDirectory founders)
    {
        if (group is null ? !place.IsEmptied : !group.IsAtRest)
        {
            return;
        }

        IStateCapture? capture = null;
        if (group is not null)
        {
            Invariant.Check(_cores.Remove(group.Id, out var core));
            groups.Remove(group);
            var isEmpty = place.IsEmptied || VacantStorage.IsVacant(stored);
            capture = isEmpty ? null : host.Continue(group, EntriesAfter(core.Applied, stored), place.AwaitsSplit).CaptureEarly();
        }

        _halted.Add(place.Id);
        var start = GroupEpoch.Start(place.Epoch);
        Store(place.Id, new(new(start), new(start), ConfState.OfVoters(self)), Write, Install, End);

        void Write(IBufferWriter<byte> output)
        {
            founders.Save(output);
            capture?.WriteTo(output);
        }

        void End()
        {
            capture?.Dispose();
            if (group is not null)
            {
                host.Close(group);
            }
        }

        void Install(Snapshot first)
        {
            writer.Replace(stored, first);
            Stamp?.Forget(place.Id);
            stored.SetHardState(new(first.Metadata.Term, NodeId.None, first.Metadata.Index));
            _halted.Remove(place.Id);
            _ = Start(stored);
            Log.GroupRecovered(logger, place.Id.Value, capture is null ? "an empty state" : "its replica");
        }
    }

    private static IEnumerable<Entry> EntriesAfter(LogIndex applied, GroupLog stored)
    {
        var page = new EntryBuffer();
        for (var next = applied.Next; stored.Entries(next, next.Next, ulong.MaxValue, page) == LogRead.Ok; next = next.Next)
        {
            yield return page.Span[0];
            page.Clear();
        }
    }

    private bool Delete(GroupPlace place, RawNode core)
    {
        var group = groups.Find(place.Id)!;
        var stored = log.Group(place.Id);
        if (VacantStorage.IsVacant(stored))
        {
            return TryStop(group);
        }

        // The deletion is marked by a snapshot without members. Its term is zero, which no entry has, so a start cannot mistake it for a
        // snapshot of the old log.
        Store(place.Id, new SnapshotMetadata(place.Settled.Next, Term.Zero, ConfState.Empty), new MemberDirectory().Save, mark =>
        {
            if (core.HardState.Commit <= place.Settled && TryStop(group))
            {
                writer.Replace(stored, mark);
                Log.ReplicaDeleted(logger, place.Id.Value);
            }
            else
            {
                log.Snapshots.Drop(place.Id, mark);
            }
        });
        return false;
    }

    private bool TryStop(RaftGroup group)
    {
        if (!group.IsAtRest)
        {
            return false;
        }

        Invariant.Check(_cores.Remove(group.Id));
        groups.Remove(group);
        host.Close(group);
        return true;
    }

    private void Store(
        GroupId group,
        in SnapshotMetadata metadata,
        Action<IBufferWriter<byte>> write,
        Action<Snapshot> then,
        Action? ended = null
    )
    {
        Invariant.Check(_storing.Add(group));
        writer.StoreSnapshot(group, metadata, write, stored =>
        {
            ended?.Invoke();
            _storing.Remove(group);
            if (stored is not null)
            {
                then(stored);
            }
        });
    }
}
