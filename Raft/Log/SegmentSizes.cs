namespace Wetware.Raft.Log;

/// <summary>
/// The sizes of the segments of a log. A new log can begin with a segment of a sixteenth of the full size, and then one of a quarter.
/// Data folder formats before <see cref="FormatMin"/> require every file to have the full length. A new folder has such a format until the
/// code that owns the log raises the format number. Until then, the first segment's file is padded with a sparse region (a hole).
/// </summary>
internal sealed class SegmentSizes(LogOptions options)
{
    /// <summary>The first format in which files can be shorter than the full size.</summary>
    public const int FormatMin = 4;

    /// <summary>The ratio between one size and the next.</summary>
    public const int Growth = 4;

    /// <summary>
    /// A log starts with small segments only if the disk has room for this many full ones. On a full disk, the rest of the current segment
    /// is the reserve for commands that remove data, so it must not be small.
    /// </summary>
    private const int AmpleSegments = 16;

    private volatile int _format;

    /// <summary>The format of the folder. Any thread can set it.</summary>
    public int Format
    {
        get => _format;
        set => _format = value;
    }

    public int Full => options.SegmentBytes;

    /// <summary>Whether a small segment must have a file of the full length.</summary>
    public bool Pads => Format < FormatMin;

    /// <inheritdoc cref="LogOptions.KeepsBallast"/>
    public bool KeepsReserve => options.KeepsBallast;

    /// <summary>Whether segments become smaller when the disk fills.</summary>
    public bool CanShrink => KeepsReserve && CanVary && !Pads;

    public int Smallest => Full / Growth / Growth;

    private bool CanVary => Smallest % options.SectorBytes == 0 && Smallest >= LogLimits.SegmentSectorsMin * options.SectorBytes;

    /// <summary>Whether a segment of this log can have a size below the full one.</summary>
    public bool IsSmall(long bytes) => CanVary && (bytes == Smallest || bytes == Smallest * Growth);

    /// <summary>The size of the segment with which a log continues when it is opened.</summary>
    /// <param name="newest">
    /// The size of the newest existing segment; zero for a new log. Its last write is copied to the new segment, and must fit there.
    /// </param>
    /// <param name="freeBytes">
    /// The room on the disk, counting unused segment files that can be reused. If a full segment does not fit, a small one may.
    /// </param>
    public int AtOpen(int newest, long freeBytes) =>
        newest == 0 ? (MayBeSmall(freeBytes) ? Smallest : Full)
        : !Pads && (MayBeSmall(freeBytes) || freeBytes < Full) ? newest
        : Full;

    /// <summary>The size of the segment that follows when a segment of size <c>bytes</c> is full.</summary>
    public int After(int bytes, long freeBytes) => bytes < Full && !Pads && MayBeSmall(freeBytes) ? bytes * Growth : Full;

    /// <summary>
    /// The largest segment size up to <c>wanted</c> that fits in the free space. If none fits, the smallest size that is at least
    /// <c>bytesMin</c>.
    /// </summary>
    public int Within(int wanted, long freeBytes, int bytesMin = 0)
    {
        while (CanShrink && wanted > freeBytes && wanted / Growth >= Math.Max(Smallest, bytesMin))
        {
            wanted /= Growth;
        }

        return wanted;
    }

    private bool MayBeSmall(long freeBytes) => options.StartsSmall && CanVary && freeBytes / AmpleSegments >= Full;
}
