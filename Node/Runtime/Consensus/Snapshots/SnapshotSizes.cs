using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// The sizes of a group's state, its stored snapshot and its log, and what another snapshot would free. It passes them on to the policy,
/// and to the log, which keeps room for the next snapshot.
/// </summary>
internal sealed class SnapshotSizes(GroupId id, IReplicatedState state, ILogWriter log, SnapshotPolicy policy)
{
    /// <summary>The minimum number of bytes that a snapshot must free to be worth writing on a full disk.</summary>
    public const long FreedBytesMin = 1 << 20;

    // The bytes that the stored snapshot wrote to its own file, without the payload files that it only refers to.
    private long _writtenBytes;

    /// <summary>The size of the state at the last <see cref="Measure"/>.</summary>
    public long StateBytes { get; private set; }

    /// <summary>The size of the stored snapshot.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>Bytes of the log that are kept only for members that are catching up. Another snapshot would not remove them.</summary>
    public long CatchUpBytes { get; set; }

    /// <summary>The bytes of the log that count towards another snapshot.</summary>
    public long LogBytes => log.BytesOf(id) - CatchUpBytes;

    /// <summary>
    /// Whether the disk is full and a new snapshot would free room: the stored data is much larger than the state, or the log is larger
    /// than what the snapshot would write. If the log has no room left to continue, any log above <see cref="FreedBytesMin"/> is enough.
    /// </summary>
    public bool FreesRoom =>
        log.Trouble == DiskFault.Full
        && (
            Garbage(SnapshotBytes) > state.Bytes / 4
            // Snapshots refer to shared payloads instead of copying them, so those bytes add little to the cost of a snapshot.
            || Garbage(policy.StoredStateBytes) > (OwnBytes / 4) + (state.SharedBytes / 32)
            || LogBytes - FreedBytesMin > (log.IsCramped ? 0 : 2 * OwnBytes)
        );

    /// <inheritdoc cref="CapturedState.OwnBytes"/>
    public long OwnBytes => state.Bytes - state.SharedBytes;

    public void Measure()
    {
        StateBytes = state.Bytes;
        policy.SharedBytes = state.SharedBytes;
        var written = StateBytes - policy.SharedBytes;
        log.ExpectSnapshot(id, written, written - _writtenBytes);
    }

    /// <summary>Records that the state was just replaced by that of a snapshot.</summary>
    public void RecordLoaded(long snapshotBytes)
    {
        SnapshotBytes = snapshotBytes;
        _writtenBytes = OwnBytes;
        Measure();
        policy.StoredStateBytes = StateBytes;
    }

    /// <summary>Records that a captured state was stored.</summary>
    public void RecordStored(CapturedState captured, Snapshot stored)
    {
        SnapshotBytes = SnapshotReference.TryDecode(stored.Data.Span, out var reference) ? reference.Bytes : 0;
        _writtenBytes = captured.OwnBytes;
        policy.StoredStateBytes = captured.Bytes;
    }

    private long Garbage(long storedBytes) => storedBytes + LogBytes - state.Bytes - FreedBytesMin;
}
