using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>Makes data durable, in the order of the calls. Called only by the Raft loop.</summary>
internal interface ILogWriter : IDiskState
{
    /// <summary>
    /// Persists the hard state, entries and snapshot in a job's <c>Ready</c> (the output of the Raft core). The job returns through
    /// <see cref="IAppendOwner.Appended"/>, during a later call of <see cref="Pump"/>
    /// or <see cref="Flushed"/>.
    /// </summary>
    void Append(AppendJob job);

    /// <summary>Stores a snapshot.</summary>
    /// <param name="group">The group.</param>
    /// <param name="metadata">The position and configuration of the snapshot.</param>
    /// <param name="write">Writes its data, on another thread than the Raft loop.</param>
    /// <param name="then">
    /// Called on the Raft loop with the stored snapshot; null if it could not be written. Not called if the Raft loop ends first.
    /// </param>
    void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then);

    /// <summary>
    /// Makes a snapshot that this node has stored the one that is sent to other members, and removes the log before it, except for
    /// <paramref name="keep"/>.
    /// </summary>
    /// <returns>False if the snapshot is not used, because a newer one from the leader has been installed.</returns>
    bool Offer(GroupId group, Snapshot stored, LogRetention keep);

    /// <summary>The size of a group's entries in the log, in bytes.</summary>
    long BytesOf(GroupId group);

    /// <summary>
    /// The first entry of a group whose payload the log may still hold in memory by reference. The default, zero, means all entries.
    /// </summary>
    LogIndex FirstCached(GroupId group) => LogIndex.Zero;

    /// <summary>
    /// The position of an entry's payload on the disk, so that the state can refer to it instead of copying it. Returns <c>default</c> if
    /// the entry is not durable or cannot be referred to.
    /// </summary>
    LogPosition PositionOf(GroupId group, LogIndex index) => default;

    /// <summary>Reads a stored snapshot, before the Raft loop has started.</summary>
    /// <param name="group">The group.</param>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="load">Loads the content, and disposes of it.</param>
    void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load);

    /// <summary>Reads a stored snapshot on another thread.</summary>
    /// <param name="group">The group.</param>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="load">
    /// Loads the content on another thread, and returns the rest of the work for the Raft loop. It disposes of the content. Not called if
    /// the Raft loop ends first.
    /// </param>
    void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load);

    /// <summary>
    /// Runs a disk read that a committed command needs on another thread, and then calls the action that it returns on the Raft loop.
    /// </summary>
    void Fetch(GroupId group, Func<Action> read) => read()();

    /// <summary>
    /// Called between the steps of the Raft loop, because a running group assumes that its entries stay readable. Say a leader
    /// cannot read entry 5 for a follower, so its readable log ends at 4. The next event would adopt a snapshot at 16, beyond that end.
    /// </summary>
    /// <exception cref="LogDamagedException">An entry cannot be read. After a restart, the node asks its peers for it.</exception>
    void RequireReadable() { }

    /// <summary>Called at each tick of the Raft loop.</summary>
    void Tick();

    /// <summary>Called when the Raft loop has no more data for now. Waiting data can be written to the disk.</summary>
    /// <returns>Whether jobs completed during this call, in which case their groups may have more to write.</returns>
    /// <exception cref="Exception">The disk has lost data. The node stops.</exception>
    bool Pump();

    /// <summary>Called after the flush has ended, as <see cref="RaftEventKind.Flushed"/> reported.</summary>
    /// <exception cref="Exception">The flush failed. The node stops, because the state of the disk is unknown.</exception>
    void Flushed();

    /// <summary>Reports what a group needs from the disk, and returns its share of the space.</summary>
    SpaceGrant Plan(GroupId group, in SpaceDemand demand) => SpaceGrant.Unlimited;

    /// <summary>Whether a snapshot of this size may begin now, or should wait for those of other groups.</summary>
    bool HasRoomForSnapshot(long bytes) => true;

    /// <summary>If a durable snapshot is still the one in use, deletes older ones, and the log before it except for <c>keep</c>.</summary>
    void Trim(GroupId group, Snapshot stored, LogRetention keep) { }
}
