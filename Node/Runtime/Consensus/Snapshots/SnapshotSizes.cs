using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// The sizes of a group's state, its stored snapshot and its log, and what another snapshot would free. It passes them on to the policy,
/// and to the plan for the disk's space.
/// </summary>
internal sealed class SnapshotSizes(GroupId id, IReplicatedState state, ILogWriter log, SnapshotPolicy policy)
{
    // The bytes that the stored snapshot wrote to its own file, without the payload files that it only refers to.
    private long _writtenBytes;

    // The state's files when the stored snapshot was captured.
    private DiskUse _storedUse;
    private long _plannedBytes;

    /// <summary>The group's share of the disk at the last <see cref="Plan"/>.</summary>
    public SpaceGrant Grant { get; private set; } = SpaceGrant.Unlimited;

    /// <summary>Whether the stored snapshot holds more files that compaction has emptied than a log may take before a snapshot.</summary>
    public bool HoldsCompacted { get; private set; }

    /// <summary>The size of the state at the last <see cref="Measure"/>.</summary>
    public long StateBytes { get; private set; }

    /// <summary>The size of the stored snapshot.</summary>
    public long SnapshotBytes { get; private set; }

    /// <summary>Bytes of the log that are kept only for members that are catching up. Another snapshot would not remove them.</summary>
    public long CatchUpBytes { get; set; }

    /// <summary>The bytes of the log that count towards another snapshot.</summary>
    public long LogBytes => log.BytesOf(id) - CatchUpBytes;

    /// <inheritdoc cref="CapturedState.OwnBytes"/>
    public long OwnBytes => state.Bytes - state.SharedBytes;

    /// <summary>Whether the state has grown so much since the last <see cref="Plan"/> that the next one cannot wait.</summary>
    public bool HasOutgrownPlan => state.Bytes - _plannedBytes >= Limits.UnplannedBytesMax;

    public void Measure()
    {
        StateBytes = state.Bytes;
        policy.SharedBytes = state.SharedBytes;
    }

    /// <summary>Reports what the group needs and could free, and limits its compaction to its share of the disk.</summary>
    /// <param name="hasEntries">Whether entries were applied since the last snapshot, so that another one would shorten the log.</param>
    /// <param name="writing">The snapshot in progress, if there is one.</param>
    public void Plan(bool hasEntries, CapturedState? writing)
    {
        Measure();
        _plannedBytes = StateBytes;
        var use = state.DiskUse;
        var own = Math.Max(StateBytes - policy.SharedBytes, writing?.OwnBytes ?? 0);

        // A reload of the state begins the count anew.
        _storedUse = _storedUse with { CopiedBytes = Math.Min(_storedUse.CopiedBytes, use.CopiedBytes) };
        var copied = use.CopiedBytes - _storedUse.CopiedBytes;
        var released = copied + Math.Max(0, policy.StoredStateBytes + _storedUse.GarbageBytes - StateBytes - use.GarbageBytes);
        var freed = released + (hasEntries ? Math.Max(0, log.BytesOf(id) - Grant.RetainedBytes) : 0);
        HoldsCompacted = copied > 0 && released > own + Limits.LogBytesBeforeSnapshot;
        Grant = log.Plan(
            id,
            new()
            {
                SnapshotBytes = own,
                GrowthBytes = Math.Max(0, own - _writtenBytes),
                UnwrittenBytes = use.UnwrittenBytes,
                SharedBytes = policy.SharedBytes,
                GarbageBytes = use.GarbageBytes + use.IndexGarbageBytes,
                CopiedBytes = copied,
                FreedBytes = copied > 0 || SpacePlan.IsWorthASnapshot(freed, own, log.IsCramped) ? freed : 0,
            }
        );
        state.LimitCompaction(Grant.CopyBytes, Grant.GarbageBytesMax);
    }

    /// <summary>Records that the state was just replaced by that of a snapshot.</summary>
    public void RecordLoaded(long snapshotBytes)
    {
        SnapshotBytes = snapshotBytes;
        _writtenBytes = OwnBytes;
        _storedUse = state.DiskUse;
        policy.StoredStateBytes = state.Bytes;
        PlanAfterSnapshot();
    }

    /// <summary>Records that a captured state was stored.</summary>
    public void RecordStored(CapturedState captured, Snapshot stored)
    {
        SnapshotBytes = SnapshotReference.TryDecode(stored.Data.Span, out var reference) ? reference.Bytes : 0;
        _writtenBytes = captured.OwnBytes;
        policy.StoredStateBytes = captured.Bytes;
        _storedUse = captured.DiskUse;
        PlanAfterSnapshot();
    }

    /// <summary>No further snapshot is due until the next tick, which lets compaction go first.</summary>
    private void PlanAfterSnapshot()
    {
        Plan(hasEntries: false, writing: null);
        Grant = Grant with { WantsSnapshot = false };
    }
}
