using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>The limits of the stored log, each with its unit and reason.</summary>
internal static class LogLimits
{
    /// <summary>
    /// The default size of a segment (one file of the log) in bytes: large enough that a new one is rarely needed, and small enough that
    /// compaction frees room in steps.
    /// </summary>
    public const int SegmentBytesDefault = 64 << 20;

    /// <summary>The maximum size of a segment. Offsets have 32 bits, and recovery holds a whole segment in memory.</summary>
    public const int SegmentBytesMax = 1 << 30;

    /// <summary>
    /// The default size in bytes of the smallest unit that a disk damages or loses: the physical sector of current disks.
    /// </summary>
    public const int SectorBytesDefault = 4096;

    /// <summary>The minimum sector size. A sector must be written atomically, and be large enough for any fixed-size header.</summary>
    public const int SectorBytesMin = 512;

    /// <summary>The maximum sector size. Every write to the log is padded to whole sectors, so larger ones would waste space.</summary>
    public const int SectorBytesMax = 1 << 16;

    /// <summary>
    /// The minimum number of sectors in a segment: a header, one batch (a write, which takes at least two sectors), and enough room to be
    /// useful.
    /// </summary>
    public const int SegmentSectorsMin = 8;

    /// <summary>
    /// The default for the payload bytes of recent entries that are kept in memory per group: enough for followers that keep up.
    /// </summary>
    public const int CacheBytesDefault = 1 << 20;

    /// <summary>The maximum number of recent entries kept in memory per group. It limits the cache if entries are tiny.</summary>
    public const int CacheEntriesMax = 1 << 14;

    /// <summary>
    /// The next segment is created when 1/N of the current one is full, where N is this value. So the next segment is ready in time on a
    /// busy node, and not created on an idle one.
    /// </summary>
    public const int SegmentPartBeforeNext = 8;

    /// <summary>
    /// If the disk has room for fewer segments than this, the next segment is created without waiting for the current one to fill. A
    /// restart, which always begins a new segment, can then use it on a full disk.
    /// </summary>
    public const int ScarceSegments = 4;

    /// <summary>The least that a snapshot must free to be worth its syncs on a disk that is short of room.</summary>
    internal const long FreedBytesMin = 1 << 20;

    /// <summary>
    /// If the disk has room for fewer segments than this, new parts (immutable data files that snapshots share) copy their bytes from the
    /// log instead of referring to a segment, which would keep that segment on the disk.
    /// </summary>
    internal const int LendingSegmentsMin = 16;

    /// <summary>The lowest format number of a data folder in which parts can refer to segments.</summary>
    internal const int MapFormatMin = 10;

    /// <summary>
    /// The minimum size, in sectors, of an entry whose payload a part refers to instead of copying it. A batch adds up to two sectors of
    /// overhead, so smaller entries would keep half-empty segments on the disk.
    /// </summary>
    internal const int LentEntrySectorsMin = 3;

    /// <summary>
    /// The mean batch size in bytes above which the next segment is not filled with zeros first. Zeros speed up the syncs of small batches.
    /// For large ones, writing each block twice would halve the throughput.
    /// </summary>
    internal const int BulkBatchBytes = 48 << 10;

    /// <summary>
    /// The maximum number of unused segment files that are kept for reuse as new segments. Opening the log needs one. Further ones are
    /// deleted.
    /// </summary>
    public const int SpareSegmentsMax = 1;

    /// <summary>The maximum number of Raft groups in one log. It limits the memory that recovery allocates for a damaged file.</summary>
    public const int GroupsMax = 1 << 16;

    /// <summary>
    /// The maximum number of entries of a group that may be missing between two entries that recovery finds. With more, recovery rejects
    /// the log instead of allocating memory for the gap.
    /// </summary>
    public const int GapEntriesMax = 1 << 24;

    /// <summary>
    /// The highest index a log can have: half the range of a <c>ulong</c>, so that sums of an index and a count never overflow.
    /// </summary>
    public const ulong IndexMax = long.MaxValue;

    /// <summary>The size of a snapshot's chunk. Each chunk has a checksum, and an interrupted transfer repeats at most one chunk.</summary>
    public const int SnapshotChunkBytes = 1 << 16;

    /// <summary>
    /// The maximum size of a part (a data file that snapshots share). One checksum covers the whole part, so a reader must hold all of it
    /// in memory.
    /// </summary>
    public const int PartBytesMax = 16 << 20;

    /// <summary>The maximum number of members of each role in the configuration of a stored snapshot.</summary>
    public const int ConfStateNodesMax = 256;

    internal static void Check(int segmentBytes, int sectorBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(sectorBytes, SectorBytesMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sectorBytes, SectorBytesMax);
        ArgumentOutOfRangeException.ThrowIfNotEqual(System.Numerics.BitOperations.IsPow2(sectorBytes), true, nameof(sectorBytes));
        ArgumentOutOfRangeException.ThrowIfLessThan(segmentBytes, SegmentSectorsMin * sectorBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(segmentBytes, SegmentBytesMax);
        ArgumentOutOfRangeException.ThrowIfNotEqual(segmentBytes % sectorBytes, 0, nameof(segmentBytes));
        Invariant.Check(
            Format.SegmentHeader.Bytes <= SectorBytesMin && Format.FrameHeader.Bytes + Format.RecordHeader.Bytes <= SectorBytesMin
        );
    }
}
