namespace Wetware.Raft.Log;

/// <summary>What one group, or all groups of a node, need from the disk, and what they could free.</summary>
internal readonly record struct SpaceDemand
{
    /// <summary>What a snapshot writes beside the one that it replaces. Of several groups, the largest counts, as they take turns.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>By how much the next snapshot is larger than the stored one, without its payloads.</summary>
    public long GrowthBytes { get; init; }

    /// <summary>The payloads that have no part yet. The next snapshot writes them at the latest.</summary>
    public long UnwrittenBytes { get; init; }

    /// <summary>What the snapshots in progress have written so far.</summary>
    public long WrittenBytes { get; init; }

    /// <summary>The live data in parts.</summary>
    public long SharedBytes { get; init; }

    /// <summary>The removed data in parts that have live data too. Only compaction frees it.</summary>
    public long GarbageBytes { get; init; }

    /// <summary>What compaction has copied since the last snapshot, which still holds the originals.</summary>
    public long CopiedBytes { get; init; }

    /// <summary>What a snapshot would free; 0 if that is not worth its cost.</summary>
    public long FreedBytes { get; init; }

    /// <summary>The space that the live data of all groups takes. Data outside parts is in a snapshot, the next one, and a log as long.</summary>
    public long DataBytes { get; private init; }

    /// <summary>The size of one group's state.</summary>
    public long StateBytes => SnapshotBytes + SharedBytes;

    public int Groups { get; init; }

    public SpaceDemand Plus(in SpaceDemand group) =>
        new()
        {
            SnapshotBytes = Math.Max(SnapshotBytes, group.SnapshotBytes),
            GrowthBytes = GrowthBytes + group.GrowthBytes,
            UnwrittenBytes = UnwrittenBytes + group.UnwrittenBytes,
            WrittenBytes = WrittenBytes + group.WrittenBytes,
            SharedBytes = SharedBytes + group.SharedBytes,
            GarbageBytes = GarbageBytes + group.GarbageBytes,
            CopiedBytes = CopiedBytes + group.CopiedBytes,
            FreedBytes = FreedBytes + group.FreedBytes,
            DataBytes = DataBytes + group.SharedBytes + (3 * group.SnapshotBytes),
            Groups = Groups + 1,
        };
}
