namespace Wetware.Raft.Log;

/// <summary>
/// Reserves disk space for a snapshot that is larger than a segment. Without a snapshot, a log on a full disk could never be shortened.
/// Placeholder files keep the space from other programs, and their number grows and shrinks with the expected size of the snapshot.
/// Reserved space that no such file covers yet is "withheld": the log does not use it for segments, but other programs can still take it.
/// Must be used on the log's thread.
/// </summary>
internal sealed class SnapshotBallast(IFileSystem files, SegmentSizes sizes)
{
    private const string Purpose = "state-";

    /// <summary>
    /// The number of placeholder files that together have the size of a full segment. One call of <see cref="Adjust"/> creates at most this
    /// many.
    /// </summary>
    private const int PiecesPerSegment = 4;

    private readonly Stack<Ballast> _pieces = new();
    private readonly List<SnapshotWriter> _writers = [];

    /// <inheritdoc cref="LogRoom.SnapshotBytes"/>
    public long SnapshotBytes { get; set; }

    /// <inheritdoc cref="LogRoom.SnapshotGrowthBytes"/>
    public long GrowthBytes { get; set; }

    /// <summary>Free disk space that the log must not use for segments, as of the last <see cref="Adjust"/>.</summary>
    public long WithheldBytes { get; private set; }

    /// <summary>All reserved space: the placeholder files and <see cref="WithheldBytes"/>.</summary>
    public long Bytes => HeldBytes + WithheldBytes;

    /// <summary>
    /// Whether the prepared next segment should be deleted: the snapshot does not fit otherwise, and the log's other segments already add
    /// up to two full ones.
    /// </summary>
    public bool IsShort { get; private set; }

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsInUse => _writers.Exists(static writer => writer.IsOpen);

    private int PieceBytes => sizes.Full / PiecesPerSegment;

    private long HeldBytes => (long)_pieces.Count * PieceBytes;

    /// <summary>
    /// The space to reserve while the log is opened and the size of the state is unknown: as much as the last run reserved, or the size of
    /// the largest snapshot file that exceeds a segment, whichever is more.
    /// </summary>
    public static long AtOpen(IReadOnlyList<string> names, Func<string, long> lengthOf, SegmentSizes sizes) =>
        names
            .Where(static name => FileNames.TrySnapshot(name, out _, out _, out _, out _))
            .Select(lengthOf)
            .Where(bytes => bytes > sizes.Full)
            .Append(names.Where(static name => name.StartsWith(Ballast.Prefix + Purpose, StringComparison.Ordinal)).Sum(lengthOf))
            .Max();

    /// <summary>Deletes the placeholder files because a snapshot begins, unless the disk has enough room anyway.</summary>
    public void Lend()
    {
        if (_pieces.Count > 0 && files.FreeBytes < SnapshotBytes + (2L * sizes.Full))
        {
            WithheldBytes += HeldBytes;
            ShrinkTo(0);
        }
    }

    /// <summary>Registers a snapshot that is being written. No placeholder file is created until it has ended.</summary>
    public void Await(SnapshotWriter begun)
    {
        _writers.RemoveAll(static writer => !writer.IsOpen);
        _writers.Add(begun);
    }

    /// <summary>Creates or deletes some placeholder files, so that the reserve approaches the size of the next snapshot.</summary>
    /// <param name="segments">The segments of the log. Space for two full ones has priority over this reserve.</param>
    /// <param name="nextBytes">The size of its next segment, which a snapshot can borrow.</param>
    /// <param name="otherBytes">The space that the other ballast files still need, which has priority too.</param>
    public void Adjust(SegmentTable segments, int nextBytes, int otherBytes)
    {
        _writers.RemoveAll(static writer => !writer.IsOpen);
        if (!sizes.KeepsBallast || SnapshotBytes <= sizes.Full)
        {
            GiveUp();
            return;
        }

        var free = files.FreeBytes;
        var unwritten = SnapshotBytes;
        foreach (var writer in _writers)
        {
            unwritten -= writer.FileBytes;
        }

        var surplus = segments.All.Sum(static one => (long)one.Bytes) + nextBytes - (2L * sizes.Full);
        var leaving = segments.All.SkipLast(1).TakeWhile(static one => one.Live == 0).Sum(static one => (long)one.Bytes);
        if (unwritten - HeldBytes - nextBytes - leaving > free)
        {
            // No snapshot fits anyway, so leave all space to the log, which needs it to copy entries out of old segments.
            GiveUp();
            return;
        }

        // The reserve covers the unwritten rest of the snapshot, and the growth of the state since the last one. One more placeholder file
        // allows for small segments, and for growth until the next call.
        var wanted = unwritten + Math.Max(0, GrowthBytes - Math.Max(0, surplus)) + PieceBytes;
        var owedBytes = Math.Max(0, -surplus) + otherBytes;
        IsShort = unwritten - HeldBytes - leaving > free && surplus >= nextBytes;
        if (_writers.Count == 0)
        {
            ShrinkTo(wanted + PieceBytes);
            var isFilling = free - wanted < (long)LogLimits.BallastSegments * sizes.Full;
            GrowBy(isFilling ? Math.Min(wanted - HeldBytes, Math.Min(free - owedBytes, sizes.Full)) : 0);
        }

        WithheldBytes = Math.Max(0, Math.Min(wanted - HeldBytes, files.FreeBytes - owedBytes));
    }

    private void GiveUp()
    {
        ShrinkTo(0);
        WithheldBytes = 0;
        IsShort = false;
    }

    private void GrowBy(long bytes)
    {
        for (; bytes >= PieceBytes; bytes -= PieceBytes)
        {
            var piece = new Ballast(files, $"{Purpose}{_pieces.Count}");
            piece.Hold(PieceBytes, PieceBytes);
            if (piece.Bytes > 0)
            {
                _pieces.Push(piece);
            }
        }
    }

    private void ShrinkTo(long bytes)
    {
        while (HeldBytes > bytes)
        {
            _pieces.Pop().Release();
        }
    }
}
