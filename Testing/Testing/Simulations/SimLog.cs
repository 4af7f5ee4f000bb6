using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Testing.Simulations;

/// <summary>Wraps the real log writer, and shows each appended entry to the oracle, which checks Raft's guarantees.</summary>
internal sealed class SimLog(LogWriter inner, SimMember[] members) : ILogWriter
{
    public SnapshotStore Snapshots => inner.Snapshots;

    public void Append(AppendJob job)
    {
        var member = members[(int)job.Group.Id.Value - 1];
        foreach (ref readonly var entry in job.Ready.Entries.Span)
        {
            foreach (var rule in member.Oracle.Rules)
            {
                rule.Appended(member, entry);
            }

            var previous = member.TermAt(entry.Index.Previous);
            if (previous != Term.Zero || !member.Stored.HasUnknown)
            {
                // Skipped if the previous term is unknown because the disk has just failed to read that entry. The node will stop then.
                member.Oracle.Appended(entry, previous, member.IsWitness);
            }
        }

        inner.Append(job);
    }

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then) =>
        inner.StoreSnapshot(group, metadata, write, then);

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep) => inner.Offer(group, stored, keep);

    public void Trim(GroupId group, Snapshot stored, LogRetention keep) => inner.Trim(group, stored, keep);

    public SpaceGrant Plan(GroupId group, in SpaceDemand demand) => inner.Plan(group, demand);

    public bool HasRoomForSnapshot(long bytes) => inner.HasRoomForSnapshot(bytes);

    public LogSpace Space => inner.Space;

    public DiskFault Trouble => inner.Trouble;

    public long BytesOf(GroupId group) => inner.BytesOf(group);

    public LogIndex FirstCached(GroupId group) => inner.FirstCached(group);

    public LogPosition PositionOf(GroupId group, LogIndex index) => inner.PositionOf(group, index);

    public void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load) => inner.ReadSnapshot(group, snapshot, load);

    public void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load) =>
        inner.LoadSnapshot(group, snapshot, load);

    public void Fetch(GroupId group, Func<Action> read) => inner.Fetch(group, read);

    public void RequireReadable() => inner.RequireReadable();

    public void Tick() => inner.Tick();

    public bool Pump() => inner.Pump();

    public void Flushed() => inner.Flushed();
}
