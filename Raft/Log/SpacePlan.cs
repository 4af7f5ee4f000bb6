namespace Wetware.Raft.Log;

/// <summary>
/// Divides the free space of a node's disk. Invariant: new data is admitted only while the <see cref="ReserveBytes"/> are free, which pay
/// for the commands that remove data, one step of compaction, the snapshot after it, and a restart.
/// </summary>
/// <remarks>
/// Two queues share all chunks of a full disk, and the one with a fifth of the data is purged. No file can be deleted yet. Compaction copies
/// 32 MiB of survivors out of 40 MiB of chunks, and stops. A snapshot then releases those chunks, so the reserve is whole again, with a
/// surplus of 8 MiB. Each further step also takes half of the surplus, so the steps grow.
/// </remarks>
/// <param name="SegmentBytes">The size of a full segment. The figures in the comments are for the default, 64 MiB.</param>
/// <param name="FreeBytes">The free space, including that which ballast holds.</param>
internal readonly record struct SpacePlan(int SegmentBytes, long FreeBytes)
{
    /// <summary>Garbage may take 1/N of the surplus, and so may old log entries, and the unused bytes of retained segments.</summary>
    private const int WasteShare = 4;

    /// <summary>No more than N bytes are copied to free one byte of a retained segment.</summary>
    private const int CopiesPerByteMax = 16;

    /// <summary>The same if nothing else can free room: a segment that has lost half a chunk is worth its copy.</summary>
    private const int CopiesPerByteLastResort = 128;

    /// <summary>A snapshot that is taken for room writes at most N bytes for each byte that it frees.</summary>
    private const int WritesPerByteMax = 8;

    /// <summary>Below a surplus of this many segments, a burst of writes could use it up between two looks that are a second apart.</summary>
    private const int TightSegments = 3;

    /// <summary>Above a surplus of this many segments, no ballast is kept: another program will hardly take it between two looks.</summary>
    private const int BallastSegments = 64;

    /// <summary>The inodes for segments, the file of a snapshot, and a few parts of its index.</summary>
    private const int FilesMin = 8;

    /// <summary>The most inodes that are kept. With them, a snapshot can write all that the default payload cache holds.</summary>
    private const int FilesMax = 320;

    /// <summary>The usual size of a part, each of which is a file.</summary>
    private const int PartBytes = 1 << 20;

    public SpaceDemand Demand { get; init; }

    /// <summary>The unwritten bytes of the current segment and the next.</summary>
    public long LogBytes { get; init; }

    /// <summary>Whether parts have their bytes in segments.</summary>
    public bool HasMaps { get; init; }

    /// <summary>What has been copied out of the retained segment that is being emptied.</summary>
    public long DetachedBytes { get; init; }

    /// <summary>Whether unused files are being deleted, so that <see cref="FreeBytes"/> is about to rise.</summary>
    public bool IsDeleting { get; init; }

    /// <summary>Whether the disk lacks some of the <see cref="ReserveFiles"/>.</summary>
    public bool LacksFiles { get; init; }

    /// <summary>Whether the disk alarm was on before this plan.</summary>
    public bool WasShort { get; init; }

    /// <summary>4 MiB: the smallest segment, and one file of ballast.</summary>
    public int UnitBytes => CommandBytes / SegmentSizes.Growth;

    /// <summary>
    /// 16 MiB: the smallest segment that holds the largest command. One is reserved for a start, which writes the last batch again, and one
    /// for the commands that remove data.
    /// </summary>
    public int CommandBytes => SegmentBytes / SegmentSizes.Growth;

    /// <summary>
    /// 8 MiB: two small segments, so that the log can move from one to the next. Background work leaves this much to the log, ballast leaves
    /// it to the node's small files, and an alarm ends only with this surplus.
    /// </summary>
    public int SlackBytes => 2 * UnitBytes;

    /// <summary>What the next snapshot, or the one in progress, has yet to write.</summary>
    public long SnapshotBytes => Math.Max(0, Demand.SnapshotBytes + Demand.UnwrittenBytes - Demand.WrittenBytes);

    /// <summary>
    /// One step of compaction: 32 MiB, which also lets a state that has shrunk to that size move its payloads back into its snapshot. A
    /// step ends with a snapshot, so it grows with the cost of that.
    /// </summary>
    public long StepBytes => Math.Min(Demand.SharedBytes, SegmentBytes / 2) + (Demand.SnapshotBytes / WritesPerByteMax);

    /// <summary>The free space below which new data is refused. What work in progress has taken of it counts as free, as it returns.</summary>
    public long ReserveBytes =>
        CommandBytes
        + Math.Max(0, CommandBytes - LogBytes)
        + SlackBytes
        + SnapshotBytes
        + Demand.GrowthBytes
        + StepBytes
        + DetachBytes
        - ReturningBytes;

    /// <summary>The inodes that the same work needs.</summary>
    public int ReserveFiles => (int)Math.Min(FilesMax, FilesMin + ((SnapshotBytes + StepBytes) / PartBytes));

    /// <summary>112 MiB: the free space with which a new log takes data. That is its first segment and the next, beside the reserve.</summary>
    public long NewLogBytes => SegmentBytes + (2L * CommandBytes) + (2 * SlackBytes);

    /// <summary>The room for new data; negative if a part of the reserve is missing.</summary>
    public long SurplusBytes => Math.Min(FreeBytes, long.MaxValue / 2) - ReserveBytes;

    /// <summary>The most data that the disk admits; 0 while there is so little that only other programs can have filled the disk.</summary>
    public long DataBytesMax =>
        Demand.DataBytes < (TightSegments + 1L) * SegmentBytes ? 0 : Demand.DataBytes + Math.Max(0, SurplusBytes + Demand.GarbageBytes);

    /// <summary>The free space that would end an alarm.</summary>
    public long LackingBytes => Math.Max(0, SlackBytes - SurplusBytes);

    /// <summary>Whether the disk alarm is on. It ends at a higher mark than it begins.</summary>
    public bool IsShort => LacksFiles || (WasShort ? LackingBytes > 0 : SurplusBytes < (IsDeleting ? -StepBytes : 0));

    /// <summary>Whether any more data would endanger the next snapshot, or leave less than half a step of compaction.</summary>
    public bool IsCritical =>
        SnapshotBytes + DetachBytes + (StepBytes / 2) is var needed
        && needed > UnitBytes
        && FreeBytes < needed + SlackBytes - ReturningBytes;

    /// <inheritdoc cref="TightSegments"/>
    public bool IsTight => SpareBytes < (long)TightSegments * SegmentBytes;

    /// <summary>How much of the reserve to keep from other programs.</summary>
    public long BallastBytes => Math.Clamp(((long)BallastSegments * SegmentBytes) - SurplusBytes, 0, ReserveBytes - SlackBytes);

    /// <summary>The free space for further segments. If no snapshot fits, the log gets its room, because removals may let one fit.</summary>
    public long SegmentRoomBytes =>
        Math.Max(0, Math.Min(FreeBytes, long.MaxValue / 2) - (SnapshotBytes <= FreeBytes || Demand.WrittenBytes > 0 ? SnapshotBytes : 0));

    /// <summary>What a large snapshot leaves free, with a margin because its size is an estimate.</summary>
    public long BytesBesideSnapshot => SnapshotBytes > UnitBytes ? SegmentRoomBytes - UnitBytes : FreeBytes;

    /// <summary>The largest next segment; 0 for none. Two must fit, so that no segment causes the shortage for which it is given up.</summary>
    public int NextSegmentBytes =>
        SurplusBytes switch
        {
            var surplus when surplus >= (TightSegments + 2L) * SegmentBytes => SegmentBytes,
            var surplus when surplus >= 2L * CommandBytes => CommandBytes,
            _ => SegmentRoomBytes >= UnitBytes ? UnitBytes : 0,
        };

    /// <summary>A retained segment is worth emptying if 1/N of it is unused.</summary>
    public int DetachShare => SurplusBytes < -StepBytes ? CopiesPerByteLastResort : CopiesPerByteMax;

    /// <inheritdoc cref="WasteShare"/>
    public long WasteBytesMax => Math.Max(0, SpareBytes) / WasteShare;

    /// <summary>A retained segment is freed as a whole, so all its live parts must fit beside it.</summary>
    private long DetachBytes => HasMaps ? Math.Min(Demand.SharedBytes, SegmentBytes) : 0;

    private long ReturningBytes => Math.Min(Demand.CopiedBytes, StepBytes) + Math.Min(DetachedBytes, DetachBytes);

    /// <summary>The surplus; none during an alarm, whose cause may be a quota that the free space does not show.</summary>
    private long SpareBytes => WasShort ? Math.Min(0, SurplusBytes) : SurplusBytes;

    /// <summary>Whether a snapshot frees enough for what it writes. Once the log is cramped, anything beyond its own headers is enough.</summary>
    public static bool IsWorthASnapshot(long freedBytes, long writtenBytes, bool isCramped) =>
        freedBytes > (isCramped ? LogLimits.SnapshotChunkBytes : LogLimits.FreedBytesMin + (writtenBytes / WritesPerByteMax));

    /// <summary>Whether a prepared segment should give way to a smaller one.</summary>
    public bool IsTooLarge(int nextBytes) =>
        nextBytes > Math.Max(UnitBytes, NextSegmentBytes) && (nextBytes == SegmentBytes ? IsTight : IsCritical || FreeBytes < SlackBytes);

    /// <summary>Whether a snapshot may begin beside others. The reserve pays for one at a time.</summary>
    public bool HasRoomBeside(int snapshots, long bytes) => snapshots == 0 || (snapshots + 1) * bytes <= Math.Max(UnitBytes, SpareBytes);

    /// <summary>Gives a group the share of the step that it has of the garbage.</summary>
    /// <param name="group">The group's part of <see cref="Demand"/>.</param>
    /// <param name="isDetaching">Whether a retained segment is being emptied.</param>
    public SpaceGrant GrantTo(in SpaceDemand group, bool isDetaching)
    {
        var awaitsLastStep = (IsDeleting || isDetaching) && Demand.CopiedBytes == 0 && SpareBytes < StepBytes;
        var step = awaitsLastStep ? 0 : StepBytes + (Math.Max(0, SpareBytes) / 2);
        var share = Math.Min(1, (group.GarbageBytes + group.CopiedBytes + 1.0) / (Demand.GarbageBytes + Demand.CopiedBytes + 1.0));
        var left = Math.Min(step - Demand.CopiedBytes, FreeBytes - SnapshotBytes - SlackBytes);
        return new(
            CopyBytes: (long)Math.Max(0, Math.Min(share * left, (share * step) - group.CopiedBytes)),
            // A queue that is consumed in order always has some garbage at its head, which needs no copy.
            GarbageBytesMax: Demand.GarbageBytes > WasteBytesMax ? UnitBytes : long.MaxValue,
            RetainedBytes: Math.Max(LogLimits.FreedBytesMin, SpareBytes + StepBytes) / WasteShare / Math.Max(1, Demand.Groups),
            WantsSnapshot: group.FreedBytes > 0 && Demand.FreedBytes > SpareBytes / 2
        );
    }
}
