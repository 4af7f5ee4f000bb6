using Wetware.Core;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Log;

/// <summary>
/// Frees disk space: it deletes segments that no group needs, and copies the data of idle groups to the end of the log. A batch is one
/// write and sync. Ballast files are placeholders that reserve disk space. To recycle is to copy the needed entries out of old segments on
/// a full disk. Must be used on the log's thread, except that <see cref="RunReclaim"/> can run on another thread.
/// </summary>
/// <remarks>
/// A segment is deleted only if it has no needed entry, the batch that made its last entry unneeded is durable, and the state file has the
/// state of all groups. Suppose batch 40 compacts the last entries of segment 3. If the file were deleted before that batch is synced, a
/// crash would leave a log that needs those entries and lacks them.
/// </remarks>
public sealed class LogRoom
{
    private readonly IFileSystem _files;
    private readonly SegmentTable _segments;
    private readonly LogTail _tail;
    private readonly DiskHealth _health;
    private readonly Checkpoint _checkpoint;

    // The concrete type, because a loop over an interface would allocate an enumerator for each batch that moves entries.
    private readonly Dictionary<GroupId, GroupLog>.ValueCollection _groups;
    private readonly int _segmentBytes;
    private readonly List<Segment> _leaving = [];

    private readonly SegmentMaker _maker;
    private readonly Recycling _recycling;
    private readonly PartFiles _parts;
    private int _freed;
    private bool _hasLastReclaimFailed;

    // A freed segment whose file is reused for the next segment instead of deleted, so that no other program can take its space.
    private Segment? _reused;

    // A segment whose remaining entries are damaged and cannot be moved.
    private Segment? _stuck;

    internal LogRoom(
        IFileSystem files,
        SegmentTable segments,
        LogTail tail,
        DiskHealth health,
        Checkpoint checkpoint,
        Dictionary<GroupId, GroupLog>.ValueCollection groups,
        SegmentSizes sizes,
        SegmentMaker maker,
        PartFiles parts
    )
    {
        _parts = parts;
        _maker = maker;
        _recycling = new(segments, tail, sizes, parts.Segments);
        (_files, _segments, _tail, _health) = (files, segments, tail, health);
        (_checkpoint, _groups, _segmentBytes) = (checkpoint, groups, sizes.Full);
    }

    /// <summary>Whether there is room for the next segment, as of the last <see cref="Look"/>.</summary>
    public LogSpace Space => _tail.Space;

    /// <inheritdoc cref="LogTail.ReserveBytes"/>
    public int ReserveBytes => _tail.ReserveBytes;

    /// <summary>The free bytes of the disk that the log could use at the last <see cref="Look"/>. Any thread can read it.</summary>
    public long FreeBytes => _tail.FreeBytes;

    /// <summary>
    /// The bytes that can still be written on a full disk: <see cref="ReserveBytes"/>, plus a share of the next segment if
    /// <see cref="Recycle"/> can win that space back.
    /// </summary>
    public long UsableBytes => ReserveBytes + (CanRecycle ? Math.Min(_tail.NextBytes / 4 * 3, _segmentBytes / 8) : 0);

    /// <summary>Whether the disk is full, the current segment is nearly used up, and only a snapshot can free space.</summary>
    public bool IsCramped => Space != LogSpace.Enough && ReserveBytes < _segmentBytes / 8 && !CanRecycle;

    /// <summary>
    /// Whether the disk is full and the next segment is not ready. The code that owns the log should then write few, large batches, which
    /// waste less of the current segment on padding.
    /// </summary>
    public bool AwaitsSegment =>
        Space != LogSpace.Enough && _tail.NextBytes == 0 && (_recycling.IsRunning || ReserveBytes < _segmentBytes / 4);

    /// <summary>
    /// The estimated size in bytes of the largest snapshot, if it were written now. With <see cref="LogOptions.KeepsBallast"/>, room is
    /// kept for it.
    /// </summary>
    public long SnapshotBytes
    {
        get => _maker.ForState.SnapshotBytes;
        set => _maker.ForState.SnapshotBytes = value;
    }

    /// <summary>
    /// By how many bytes new snapshots of all groups would together be larger than the stored ones. The code that owns the log sets it.
    /// </summary>
    public long SnapshotGrowthBytes
    {
        get => _maker.ForState.GrowthBytes;
        set => _maker.ForState.GrowthBytes = value;
    }

    /// <summary>Whether a snapshot is being written, or disk space is reserved for one that is larger than a segment.</summary>
    public bool ExpectsSnapshot => _maker.ForState.IsInUse || _maker.ForState.Bytes > 0;

    private bool CanRecycle => Space != LogSpace.Enough && _segments.Oldest != _stuck && (_recycling.IsRunning || _recycling.CanFreeAll());

    /// <summary>
    /// Whether the log could still recycle all its segments after <c>group</c> has stored a snapshot that is <c>grownBytes</c> larger than
    /// its previous one.
    /// </summary>
    public bool CanAfford(GroupLog group, long grownBytes)
    {
        ArgumentNullException.ThrowIfNull(group);
        var kept = 1 - ((double)group.Bytes / Math.Max(1, _groups.Sum(static one => one.Bytes)));
        grownBytes -= _maker.ForState.Bytes;
        return grownBytes <= _maker.ForLoan.Bytes / 2 || _recycling.CanFreeAll(grownBytes - _maker.ForLoan.Bytes, kept);
    }

    /// <summary>
    /// Frees disk space for another file until <see cref="EndLoan"/>: it deletes a ballast file and, if that is too little, the prepared
    /// next segment.
    /// </summary>
    /// <param name="bytes">The approximate size of the other file, such as a snapshot, in bytes.</param>
    /// <returns>False if too little space can be freed, or if that space is already lent or in use.</returns>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public bool TryLend(long bytes) => !(_recycling.IsRunning && _tail.NextBytes > 0) && _tail.TryLend(bytes);

    /// <summary>
    /// On a full disk, copies some needed entries out of the oldest segment, or moves on to the next segment, so that the oldest can be
    /// freed later. Call it between flushes, when <c>CanReclaim</c> is false.
    /// </summary>
    /// <param name="bytesMax">The approximate limit on the copied bytes.</param>
    /// <returns>Whether the caller should flush, because records may have been added to the open batch (the next write).</returns>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool Recycle(long bytesMax)
    {
        var oldest = _segments.Oldest;
        if (oldest == _stuck)
        {
            return false;
        }

        _recycling.Update();
        if (!_recycling.IsRunning || CanReclaim)
        {
            return false;
        }

        if (oldest == _tail.Active && _tail.NextBytes > 0)
        {
            _tail.Leave();
            return true;
        }

        try
        {
            // Without a next segment, the copies go to the current one. They must leave some of it for new entries.
            var fits = _tail.NextBytes > 0 || oldest.LiveBytes + (_segmentBytes / 32) < ReserveBytes;
            return oldest != _tail.Active && (oldest.Live == 0 || (fits && MoveOldest(bytesMax)));
        }
        catch (DiskFullException)
        {
            // An entry is larger than the segments that the disk has room for.
            _stuck = oldest;
            return true;
        }
        finally
        {
            if (oldest == _stuck)
            {
                _recycling.End();
            }
        }
    }

    /// <summary>Ends a loan of <see cref="TryLend"/>. The next <see cref="Look"/> prepares the next segment again.</summary>
    public void EndLoan() => _tail.EndLoan();

    /// <summary>Checks whether there is room for the next segment. Call it from time to time.</summary>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public void Look() => _tail.LookForRoom();

    /// <inheritdoc cref="LogTail.IsLookDue"/>
    public bool IsLookDue => _tail.IsLookDue;

    /// <summary>Whether another thread may be writing the state file.</summary>
    internal bool IsReclaiming => _leaving.Count > 0;

    /// <summary>Whether the oldest segment is no longer needed, so that <see cref="Reclaim"/> can free it.</summary>
    public bool CanReclaim => IsFree(_segments.Oldest);

    /// <summary>
    /// Whether the oldest segment is mostly unused, or the log <see cref="IsOversized"/>. Then <see cref="MoveOldest"/> frees room. This
    /// happens because a group that writes little keeps old segments alive, and because each start leaves a nearly empty segment.
    /// </summary>
    public bool IsSparse =>
        _segments.Count >= 2
        && _segments.Oldest != _tail.Active
        && _segments.Oldest != _stuck
        && !CanReclaim
        && (_segments.Oldest.LiveBytes < _segments.Oldest.Bytes / 2 || IsOversized);

    /// <summary>Whether the segments take more than twice the size of the needed entries, plus two full segments.</summary>
    public bool IsOversized
    {
        get
        {
            var (live, all) = (0L, 0L);
            foreach (var segment in _segments.All)
            {
                (live, all) = (live + segment.LiveBytes, all + segment.Bytes);
            }

            return all - (2L * _segmentBytes) > 2 * live;
        }
    }

    /// <summary>
    /// Frees segments that no group needs any more. Call it between flushes, after compactions. It syncs a few times if it can free
    /// something. To continue in the meantime, use <see cref="BeginReclaim"/>, <see cref="RunReclaim"/> on another thread, and
    /// <see cref="EndReclaim"/>. No flush may run from the first of these calls to the last.
    /// </summary>
    /// <returns>How many segments were freed.</returns>
    /// <exception cref="DiskFullException">
    /// There is no room for the state of the groups. Nothing was freed, and the log continues.
    /// </exception>
    /// <exception cref="LogFailedException">The disk failed, and the log has stopped.</exception>
    public int Reclaim()
    {
        if (!BeginReclaim())
        {
            return 0;
        }

        var isDone = false;
        try
        {
            RunReclaim();
            isDone = true;
        }
        finally
        {
            EndReclaim(isDone);
        }

        return _freed;
    }

    /// <summary>
    /// Collects each group's hard state and first index, which would otherwise be lost when the unneeded segments are deleted.
    /// </summary>
    /// <returns>
    /// Whether segments can be freed. If so, <see cref="RunReclaim"/> and <see cref="EndReclaim"/> must follow before the next flush.
    /// </returns>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool BeginReclaim()
    {
        _health.ThrowIfFailed();
        Invariant.Check(!_tail.IsFlushing && _leaving.Count == 0);
        var kept = _segments.Oldest;
        foreach (var segment in _segments.All)
        {
            if (!IsFree(segment))
            {
                kept = segment;
                break;
            }

            _leaving.Add(segment);
        }

        if (_leaving.Count == 0)
        {
            return false;
        }

        if (Space != LogSpace.Enough && (_hasLastReclaimFailed || _groups.Any(static group => !group.HasSlots)))
        {
            // The state file grows when a group is saved in it for the first time, so a ballast file is deleted to make room.
            _tail.MakeRoomForState(_hasLastReclaimFailed);
        }

        _parts.Segments.CloseBefore(kept.Number);
        _reused =
            _recycling.IsRunning
            && _maker.ForState.Bytes == 0
            && !_tail.IsTight(_tail.RoomBytes)
            && (_maker.IsWorking ? _maker.Bytes : _tail.NextBytes) + _maker.SpareBytes < _segmentBytes
                ? _leaving.Find(segment => segment.Bytes == _segmentBytes && !_parts.Segments.Contains(segment.Number))
                : null;
        _checkpoint.Prepare(_groups, _tail.Durable, _segments.Oldest.Number, kept.Number);
        return true;
    }

    /// <summary>
    /// Writes the collected state and deletes the segments. It uses no data that the log's thread changes in the meantime, so another
    /// thread can run it.
    /// </summary>
    /// <exception cref="DiskFullException">There is no room for the state of the groups. The log continues.</exception>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public void RunReclaim()
    {
        try
        {
            _checkpoint.Write();
            foreach (var segment in _leaving.Where(segment => segment != _reused && !_parts.TryRetain(segment.Number)))
            {
                _files.Delete(FileNames.Segment(segment.Number));
            }
        }
        catch (IOException failure)
        {
            throw _health.Fail(failure);
        }
    }

    /// <summary>Closes and forgets the segments whose files <see cref="RunReclaim"/> has freed.</summary>
    /// <param name="isDone">Whether <see cref="RunReclaim"/> succeeded. If not, nothing changes.</param>
    public void EndReclaim(bool isDone)
    {
        _hasLastReclaimFailed = !isDone;
        _freed = isDone ? _leaving.Count : 0;
        for (var i = 0; i < _freed; i++)
        {
            Invariant.Check(_segments.Oldest == _leaving[i] && _leaving[i].Live == 0);
            _segments.RemoveOldest().Dispose();
        }

        if (isDone && _reused is not null)
        {
            _maker.Reuse(_reused.Name, isWanted: true);
        }

        _leaving.Clear();
        foreach (var group in _groups)
        {
            group.IsChangedSinceSlot = group.IsTouched || (group.IsChangedSinceSlot && !isDone);
        }
    }

    /// <summary>
    /// Copies the remaining data of the oldest segment to the open batch, so that the segment can be freed after the next flush. The owner
    /// calls it while the log <see cref="IsSparse"/>.
    /// </summary>
    /// <param name="bytesMax">The approximate limit on the copied bytes.</param>
    /// <returns>Whether anything was copied. Then there may be more.</returns>
    /// <exception cref="DiskFullException">There is no room for another segment.</exception>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool MoveOldest(long bytesMax = long.MaxValue)
    {
        _health.ThrowIfFailed();
        if (_segments.Count < 2 || _segments.Oldest == _tail.Active)
        {
            return false;
        }

        var (oldest, moved) = (_segments.Oldest, 0L);
        foreach (var group in _groups)
        {
            moved += moved < bytesMax ? group.MoveOutOf(oldest, bytesMax - moved) : 0;
        }

        _stuck = moved == 0 ? oldest : _stuck;
        return moved > 0;
    }

    private bool IsFree(Segment segment) => segment.Live == 0 && segment != _tail.Active && segment.NeededUntil <= _tail.Durable;
}
