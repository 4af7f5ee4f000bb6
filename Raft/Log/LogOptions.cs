namespace Wetware.Raft.Log;

/// <summary>How a log is opened.</summary>
public sealed record LogOptions
{
    /// <summary>The expected owner of the data folder. A new folder is marked with it.</summary>
    public required LogIdentity Identity { get; init; }

    /// <summary>
    /// The size of a segment (one file of the log) in bytes; a multiple of <see cref="SectorBytes"/>. Only used for a new folder.
    /// </summary>
    public int SegmentBytes { get; init; } = LogLimits.SegmentBytesDefault;

    /// <summary>
    /// Whether a new log's first segment holds only a sixteenth of <see cref="SegmentBytes"/>, if the disk has room for 16 full segments.
    /// From folder format 4 on (see <see cref="WriteAheadLog.RaiseFormat"/>), that segment's file is equally small, and the second segment
    /// has a quarter of the full size.
    /// </summary>
    internal bool StartsSmall { get; init; }

    /// <summary>
    /// Whether the log keeps a reserve for a restart, a snapshot and the commands that remove data, and holds it in placeholder files when
    /// the disk is filling. From folder format 4 on, it then also uses smaller segments.
    /// </summary>
    internal bool KeepsBallast { get; init; }

    /// <summary>The size in bytes of the unit that the disk may damage or lose; a power of two. Only used for a new folder.</summary>
    public int SectorBytes { get; init; } = LogLimits.SectorBytesDefault;

    /// <summary>
    /// Whether a log opens although its newest segments are missing. They then count as <see cref="RecoveryReport.LostBatches"/>, and the
    /// loss is permanent: putting the files back later does not undo it. This loss can be detected only in folders of format 5 or later.
    /// </summary>
    internal bool AllowsMissingTail { get; init; }

    /// <summary>Called while a log is opened, with the number of bytes read so far and in total.</summary>
    public Action<long, long>? Progress { get; init; }

    /// <summary>The maximum payload bytes of recent entries kept in memory per group.</summary>
    public int CacheBytes { get; init; } = LogLimits.CacheBytesDefault;

    /// <inheritdoc cref="LogLimits.BulkBatchBytes"/>
    internal int BulkBatchBytes { get; init; } = LogLimits.BulkBatchBytes;
}
