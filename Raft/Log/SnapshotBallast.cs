namespace Wetware.Raft.Log;

/// <summary>
/// Keeps room for a snapshot that is too large to borrow the next segment. Without one, a full disk could never shorten its log. Files keep
/// the room from other programs, in pieces that follow the size of the state. What they lack is kept from the log. Must be used on the
/// log's thread.
/// </summary>
internal sealed class SnapshotBallast(IFileSystem files, SegmentSizes sizes)
{
    private const string Purpose = "state-";

    /// <summary>Also the most that one look adds.</summary>
    private const int PiecesPerSegment = 4;

    private readonly Stack<Ballast> _pieces = new();
    private readonly List<SnapshotWriter> _writers = [];

    /// <inheritdoc cref="LogRoom.SnapshotBytes"/>
    public long SnapshotBytes { get; set; }

    /// <inheritdoc cref="LogRoom.SnapshotGrowthBytes"/>
    public long GrowthBytes { get; set; }

    /// <summary>Free room that does not count as free, as of the last <see cref="Adjust"/>.</summary>
    public long WithheldBytes { get; private set; }

    /// <summary>The room that it holds or withholds.</summary>
    public long Bytes => HeldBytes + WithheldBytes;

    /// <summary>Whether it needs the room of the next segment, and the log has two others.</summary>
    public bool IsShort { get; private set; }

    /// <summary>Whether a snapshot is being written.</summary>
    public bool IsInUse => _writers.Exists(static writer => writer.IsOpen);

    private int PieceBytes => sizes.Full / PiecesPerSegment;

    private long HeldBytes => (long)_pieces.Count * PieceBytes;

    /// <summary>The room that a start should leave, before it knows the state: that of the last run, or of the largest snapshot.</summary>
    public static long AtOpen(IReadOnlyList<string> names, Func<string, long> lengthOf, SegmentSizes sizes) =>
        names
            .Where(static name => FileNames.TrySnapshot(name, out _, out _, out _, out _))
            .Select(lengthOf)
            .Where(bytes => bytes > sizes.Full)
            .Append(names.Where(static name => name.StartsWith(Ballast.Prefix + Purpose, StringComparison.Ordinal)).Sum(lengthOf))
            .Max();

    /// <summary>Deletes the files for a snapshot that begins, unless the disk has enough room.</summary>
    public void Lend()
    {
        if (_pieces.Count > 0 && files.FreeBytes < SnapshotBytes + (2L * sizes.Full))
        {
            WithheldBytes += HeldBytes;
            ShrinkTo(0);
        }
    }

    /// <summary>Creates no file until a snapshot is written.</summary>
    public void Await(SnapshotWriter begun)
    {
        _writers.RemoveAll(static writer => !writer.IsOpen);
        _writers.Add(begun);
    }

    /// <summary>Takes a step towards the wanted size.</summary>
    /// <param name="segments">The log. It can always go on with two full segments, and gets the room for these first.</param>
    /// <param name="nextBytes">The size of its next segment, which a snapshot can borrow.</param>
    /// <param name="otherBytes">What the other ballast lacks. That comes first too.</param>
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
            // No snapshot fits anyway, so the log needs all room to recycle its segments.
            GiveUp();
            return;
        }

        // The snapshot after this one needs the same room. A further piece is for small segments, and for growth between two looks.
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
