using Wetware.Core;
using Wetware.Raft.Log.Files;

namespace Wetware.Raft.Log;

/// <summary>
/// Carries out the plan for the disk's space. It deletes segments that no group needs, and copies the data of idle groups to the end of the
/// log. Must be used on the log's thread, except that <see cref="RunReclaim"/> can run on another thread.
/// </summary>
/// <remarks>
/// A segment is deleted only if it has no needed entry, the batch that made its last entry unneeded is durable, and the state file has the
/// state of all groups. Suppose batch 40 compacts the last entries of segment 3. If the file were deleted before that batch is synced, a
/// crash would leave a log that needs those entries and lacks them.
/// </remarks>
internal sealed class LogRoom
{
    private readonly Ballast _files;
    private readonly SegmentTable _segments;
    private readonly LogTail _tail;
    private readonly DiskHealth _health;
    private readonly Checkpoint _checkpoint;

    // The concrete type, because a loop over an interface would allocate an enumerator for each batch that moves entries.
    private readonly Dictionary<GroupId, GroupLog>.ValueCollection _groups;
    private readonly SegmentSizes _sizes;
    private readonly List<Segment> _leaving = [];

    private readonly SegmentMaker _maker;
    private readonly SnapshotStore _snapshots;
    private readonly PartFiles _parts;
    private SpacePlan _plan;
    private LogSpace _plannedSpace;
    private int _freed;
    private long _ballastBytes;
    private bool _hasLastReclaimFailed;

    // A segment whose remaining entries are damaged and cannot be moved.
    private Segment? _stuck;

    internal LogRoom(
        Ballast files,
        SegmentTable segments,
        LogTail tail,
        DiskHealth health,
        Checkpoint checkpoint,
        Dictionary<GroupId, GroupLog>.ValueCollection groups,
        SegmentSizes sizes,
        SegmentMaker maker,
        SnapshotStore snapshots
    )
    {
        _snapshots = snapshots;
        _parts = snapshots.Parts.Files;
        _maker = maker;
        (_files, _segments, _tail, _health) = (files, segments, tail, health);
        (_checkpoint, _groups, _sizes) = (checkpoint, groups, sizes);
        _plan = new(sizes.Full, long.MaxValue);
    }

    /// <summary>Whether there is room for new data, as of the last <see cref="Look"/>.</summary>
    public LogSpace Space
    {
        get
        {
            if (_plannedSpace == LogSpace.Enough && !_tail.LacksSegment)
            {
                return LogSpace.Enough;
            }

            var isLastSegment = !_sizes.CanShrink || UsableBytes == ReserveBytes;
            return _plannedSpace == LogSpace.Full || (isLastSegment && _tail.IsHalfUsed) ? LogSpace.Full : LogSpace.Short;
        }
    }

    /// <inheritdoc cref="LogTail.ReserveBytes"/>
    public int ReserveBytes => _tail.ReserveBytes;

    /// <summary>The free bytes of the disk that the log could use at the last <see cref="Look"/>. Any thread can read it.</summary>
    public long FreeBytes => Math.Max(0, _tail.FreeBytes - Volatile.Read(ref _ballastBytes));

    /// <summary>The bytes that can still be written on a full disk, without taking the room of a snapshot or a restart.</summary>
    public long UsableBytes =>
        Math.Max(ReserveBytes, _plan.BytesBesideSnapshot >= SmallestBytes ? _tail.NextBytes : 0) + SegmentsBeside(_plan.CommandBytes);

    /// <summary>Whether the disk is full, the current segment is nearly used up, and only a snapshot can free space.</summary>
    public bool IsCramped => Space != LogSpace.Enough && UsableBytes < _plan.UnitBytes && !_maker.IsWorking;

    /// <summary>
    /// The estimated size in bytes of the largest snapshot, if it were written now. With <see cref="LogOptions.KeepsBallast"/>, room is
    /// kept for it.
    /// </summary>
    public long SnapshotBytes
    {
        get => Demand.SnapshotBytes;
        set => Demand = Demand with { SnapshotBytes = Math.Max(0, value) };
    }

    /// <summary>What the groups need. It takes effect with the next <see cref="Look"/>.</summary>
    internal SpaceDemand Demand { get; set; }

    /// <summary>The plan of the last <see cref="Look"/>.</summary>
    internal ref readonly SpacePlan Plan => ref _plan;

    /// <summary>The room for a received snapshot at this moment. Any thread can read it.</summary>
    internal long TransferRoomBytes => _files.FreeBytes - _plan.SlackBytes;

    private int SmallestBytes => _sizes.CanShrink ? _sizes.Smallest : _sizes.Full;

    /// <summary>
    /// On a disk that is short of room, copies some needed entries out of the oldest segment, if the log is mostly padding and the copies
    /// fit. Call it between flushes, when <c>CanReclaim</c> is false.
    /// </summary>
    /// <param name="bytesMax">The approximate limit on the copied bytes.</param>
    /// <returns>Whether the caller should flush, because records may have been added to the open batch (the next write).</returns>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool Recycle(long bytesMax)
    {
        var oldest = _segments.Oldest;
        if (!_plan.IsTight || !CanMoveOldest)
        {
            return false;
        }

        var (live, all) = Measure();
        var isMostlyUnused = IsSparse || 2 * (live - _tail.Active.LiveBytes) < all - _tail.Active.Bytes;

        // Half of the room stays for the padding of the copies, and for new entries.
        var fits = oldest.LiveBytes <= (ReserveBytes + SegmentsBeside(SmallestBytes) + _tail.NextBytes) / 2;
        try
        {
            return oldest.Live == 0 || (isMostlyUnused && fits && MoveOldest(bytesMax));
        }
        catch (DiskFullException)
        {
            // An entry is larger than the segments that the disk has room for.
            _stuck = oldest;
            return true;
        }
    }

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
    public bool IsSparse => CanMoveOldest && (_segments.Oldest.LiveBytes < _segments.Oldest.Bytes / 2 || IsOversized);

    private bool CanMoveOldest => _segments.Count >= 2 && _segments.Oldest != _tail.Active && _segments.Oldest != _stuck && !CanReclaim;

    /// <summary>Whether the segments take more than twice the size of the needed entries, plus two full segments.</summary>
    public bool IsOversized => Measure() is var (live, all) && all - (2L * _sizes.Full) > 2 * live;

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

        _parts.Segments.CloseBefore(kept.Number);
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
            // The state file grows when a group is saved in it for the first time.
            _files.MakeRoom(_sizes.Smallest);
            _checkpoint.Write();
            foreach (var segment in _leaving.Where(segment => !_parts.TryRetain(segment.Number)))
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

    /// <summary>
    /// Writes the state file without freeing anything. It then names the last durable batch, so that a start notices if the log has lost
    /// that batch. Call it between flushes.
    /// </summary>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    internal void SaveState()
    {
        _health.ThrowIfFailed();
        Invariant.Check(!_tail.IsFlushing && !IsReclaiming);
        _checkpoint.Prepare(_groups, _tail.Durable, _segments.Oldest.Number, _segments.Oldest.Number);
        try
        {
            _checkpoint.Write();
        }
        catch (IOException failure)
        {
            throw _health.Fail(failure);
        }
    }

    /// <summary>Makes a plan from the present state of the disk.</summary>
    internal void Replan()
    {
        _plan = new(_sizes.Full, FreeBytes: 0)
        {
            // In this order, files that are deleted meanwhile count in at least one of the two.
            IsDeleting = _snapshots.Parts.IsDeleting,
            DetachedBytes = _snapshots.Parts.DetachedBytes,
            FreeBytes = _files.FreeBytes,
            Demand = Demand,
            LogBytes = (long)ReserveBytes + (_maker.IsBusy ? _maker.Bytes : 0),
            HasMaps = !_parts.Segments.IsEmpty,
            LacksFiles = _files.LacksFiles,
            WasShort = Space != LogSpace.Enough,
        };
        if (_sizes.KeepsReserve)
        {
            var shortage = _plan.IsCritical ? LogSpace.Full : LogSpace.Short;
            _plannedSpace = _plan.IsShort ? shortage : LogSpace.Enough;
            Volatile.Write(ref _ballastBytes, _plan.BallastBytes);
        }
    }

    /// <summary>Checks whether there is room for the next segment. Call it from time to time.</summary>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public void Look()
    {
        _health.ThrowIfFailed();
        try
        {
            _maker.Look();
            Replan();

            // No old segment can be freed until the state file has grown, so that gets the room of the next segment.
            var yieldsNext = _hasLastReclaimFailed && _plan.FreeBytes <= _maker.Bytes;
            if (_maker.IsReady && (yieldsNext || (_sizes.CanShrink && _plan.IsTooLarge(_maker.Bytes))))
            {
                _maker.Discard();
                Replan();
            }

            var next = _sizes.CanShrink ? _plan.NextSegmentBytes : _sizes.Full;
            if (next < _sizes.Full)
            {
                _maker.DeleteSpares();
            }

            _tail.Follow(_plan.FreeBytes, yieldsNext ? 0 : next);
            _files.KeepsLast = !_maker.IsReady;
            _files.Approach(_ballastBytes, _sizes.KeepsReserve ? _plan.ReserveFiles : 0);
        }
        catch (IOException failure)
        {
            throw _health.Fail(failure);
        }
    }

    /// <summary>The size of the further segments that fit while <c>keptBytes</c> stay free.</summary>
    private long SegmentsBeside(int keptBytes) =>
        _maker.IsShort ? 0 : Math.Max(0, _plan.SegmentRoomBytes - keptBytes) / SmallestBytes * SmallestBytes;

    private (long Live, long All) Measure()
    {
        var (live, all) = (0L, 0L);
        foreach (var segment in _segments.All)
        {
            live += segment.LiveBytes;
            all += segment.Bytes;
        }

        return (live, all);
    }

    private bool IsFree(Segment segment) => segment.Live == 0 && segment != _tail.Active && segment.NeededUntil <= _tail.Durable;
}
