using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// The end of the log: the current segment, the open batch, and the batch that is being written. Must be used on the log's thread, except
/// that <see cref="RunFlush"/> can run on another thread. A batch is the records of one write and sync.
/// </summary>
/// <remarks>
/// Invariants: batches have consecutive numbers, and each lies within one segment. Those up to <see cref="Durable"/> are on disk, and
/// <see cref="Sequence"/> is the number of the open one. At most one flush is in progress. It writes every batch that was closed before it
/// began and is not on disk yet.
/// Example: batch 7 is open near the end of segment 3, and the next record does not fit. Batch 7 is closed, and batch 8 opens in segment 4
/// with a link to the end of batch 7. One flush writes and syncs 7, and then 8. Only after that is segment 3 marked as having a successor
/// (sealed). A crash between the two writes so leaves an ordinary log that ends with batch 7, and not one that lacks its newest segment.
/// </remarks>
internal sealed class LogTail(LogOptions options, SegmentTable segments, SegmentSizes sizes, SegmentMaker maker, DiskHealth health)
{
    // The batches that collect records, and those that the flush in progress writes. The two swap when a flush begins.
    private BatchBuffer _building = new(options.SectorBytes);
    private BatchBuffer _flushing = new(options.SectorBytes);

    // The current segment, and the place for the next batch in it.
    private Segment? _active;
    private int _position;

    // The number of closed batches in the active segment.
    private int _batches;

    // The numbers of the open batch, of the segment after the active one, and of the last batch of the flush in progress.
    private ulong _sequence;
    private ulong _nextSegment;
    private ulong _flushingThrough;

    // Whether the disk had no room for a further segment when the active one was begun.
    private bool _beganShort;

    // The values of _nextSegment and _position at the last check of the free disk space.
    private (ulong Segment, long Position) _lookedAt;

    // The largest segment to prepare in advance; 0 for none.
    private int _nextBytesMax;
    private FlushPhase _flushPhase;

    /// <summary>The steps of a flush, which always follow in this order.</summary>
    private enum FlushPhase : byte
    {
        /// <summary>No flush is in progress.</summary>
        Idle,

        /// <summary><see cref="BeginFlush"/> has closed the batches. They might not be on disk yet.</summary>
        Closed,

        /// <summary><see cref="RunFlush"/> has synced them. Only now may <see cref="EndFlush"/> report them as durable.</summary>
        Synced,
    }

    /// <summary>The segment that receives the batches.</summary>
    public Segment Active => _active!;

    /// <summary>The number of the open batch, or of the next one.</summary>
    public ulong Sequence => _sequence;

    /// <summary>The number of the last batch that is on disk.</summary>
    public ulong Durable { get; private set; }

    /// <summary>The low 32 bits of the open batch's number.</summary>
    public uint BatchNumber => _building.BatchNumber;

    /// <summary>Bytes in the open batch, without padding.</summary>
    public int PendingBytes => _building.Bytes;

    /// <summary>Whether a flush is in progress.</summary>
    public bool IsFlushing => _flushPhase != FlushPhase.Idle;

    /// <summary>
    /// Whether the next segment could not be made. If segments cannot shrink, a further one must fit too, because each start of the log
    /// begins a new segment.
    /// </summary>
    public bool LacksSegment =>
        sizes.CanShrink ? maker.IsShort : (IsPastBeginning || _beganShort) && (maker.IsShort || FreeBytes < options.SegmentBytes);

    public bool IsHalfUsed => _position >= Active.Bytes / 2;

    /// <summary>
    /// Whether the free disk space should be checked again, because the log has begun a segment or filled an eighth of one since the last
    /// check. Otherwise, a fast writer on a full disk could use up the segment that the next start needs.
    /// </summary>
    public bool IsLookDue =>
        _lookedAt.Segment != _nextSegment || _position - _lookedAt.Position > Active.Bytes / LogLimits.SegmentPartBeforeNext;

    /// <summary>Bytes that can still be written without another segment.</summary>
    public int ReserveBytes => Active.Bytes - _position - PendingBytes;

    /// <summary>The free disk space, as of the last <see cref="Follow"/>.</summary>
    public long FreeBytes { get; private set; } = long.MaxValue;

    /// <summary>The size of the next segment; 0 until it is ready.</summary>
    public int NextBytes => maker.IsReady ? maker.Bytes : 0;

    private bool IsScarce => FreeBytes < (long)LogLimits.ScarceSegments * options.SegmentBytes || _nextBytesMax < sizes.Full;

    private bool IsPastBeginning => _position > Active.Bytes / LogLimits.SegmentPartBeforeNext;

    /// <summary>Payload bytes of the largest entry that fits.</summary>
    public int EntryBytesMax => BatchLayout.PayloadBytesMax(options.SegmentBytes, options.SectorBytes);

    /// <summary>Starts a new segment, linked to the end of the log, with an open batch.</summary>
    public void Start(ulong number, ulong sequence, ulong previous, int end, int bytes, long freeBytes)
    {
        (_sequence, _nextSegment, Durable) = (sequence, number, sequence - 1);
        FreeBytes = freeBytes;
        _nextBytesMax = sizes.CanShrink ? new SpacePlan(sizes.Full, freeBytes - bytes).NextSegmentBytes : sizes.Full;
        Roll(bytes);
        _building.Open(_active!, _position, _sequence);
        AddLink(previous, end);
    }

    /// <summary>Ensures that there is an open batch with room for a record.</summary>
    /// <exception cref="DiskFullException">There is no room for another segment.</exception>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void MakeRoom(int payload)
    {
        if (!_building.IsOpen || !Fits(payload))
        {
            OpenBatch(payload);
        }
    }

    /// <summary>Whether the open batch has room for a record.</summary>
    public bool Fits(int payload) => _building.Fits(payload, Active.Bytes);

    /// <summary>Adds a record to the open batch, which must have room for it. Copies the payload.</summary>
    /// <returns>The offset of the record in <see cref="Active"/>.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Add(in RecordHeader header, ReadOnlySpan<byte> payload) => _building.Add(header, payload);

    /// <summary>Closes the open batch.</summary>
    /// <returns>Whether there is anything to flush. If so, <see cref="RunFlush"/> and <see cref="EndFlush"/> must follow.</returns>
    public bool BeginFlush()
    {
        health.ThrowIfFailed();
        Invariant.Check(!IsFlushing);
        if (_building.IsEmpty)
        {
            return false;
        }

        SealOpenBatch();
        _flushingThrough = _sequence - 1;

        // Batch numbers must be consecutive, because recovery treats a gap as lost data.
        Invariant.Check(_building.Batches[0].Sequence == Durable + 1 && _building.Batches[^1].Sequence == _flushingThrough);
        (_building, _flushing) = (_flushing, _building);
        _flushPhase = FlushPhase.Closed;
        return true;
    }

    /// <summary>Writes and syncs the closed batch. A failure is permanent.</summary>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public void RunFlush()
    {
        Invariant.Check(IsFlushing);
        try
        {
            foreach (ref readonly var batch in _flushing.Batches)
            {
                // A batch is written only after the previous one was synced. So a later batch proves that an earlier one was acknowledged.
                batch.Segment.File.WriteDurably(_flushing[batch], batch.FileStart);
            }
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            throw health.Fail(failure);
        }

        // A write to a deleted file succeeds, but the next start would not find it. The check follows the write, so that it also notices a
        // deletion during the write.
        foreach (ref readonly var batch in _flushing.Batches)
        {
            health.RequireLinked(batch.Segment.Name, batch.Segment.File);
            if (batch.Segment.Unsealed is { } previous)
            {
                batch.Segment.Unsealed = null;
                Seal(previous);
            }
        }

        _flushPhase = FlushPhase.Synced;
    }

    /// <summary>Marks the closed batch as durable.</summary>
    /// <exception cref="LogFailedException">The batch is not on disk.</exception>
    public void EndFlush()
    {
        Invariant.Check(IsFlushing);
        health.ThrowIfFailed();
        Invariant.Check(_flushPhase == FlushPhase.Synced);
        _flushing.Clear();
        Durable = _flushingThrough;
        _flushPhase = FlushPhase.Idle;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void OpenBatch(int payload)
    {
        health.ThrowIfFailed();
        if (payload > EntryBytesMax)
        {
            throw new ArgumentException(
                $"an entry of {payload} bytes does not fit a segment, which holds {EntryBytesMax}",
                nameof(payload)
            );
        }

        SealOpenBatch();
        var (previous, end) = (_active!.Number, _position);
        var isFresh = _position + BatchLayout.Total(RecordHeader.Padded(payload), 1, options.SectorBytes) > Active.Bytes;
        if (isFresh)
        {
            _beganShort = FreeBytes < options.SegmentBytes;
            Roll(SegmentFor(payload), isForBulk: payload > options.BulkBatchBytes && !IsScarce);
        }

        _building.Open(_active!, _position, _sequence);
        if (isFresh)
        {
            AddLink(previous, end);
        }
    }

    private void AddLink(ulong previous, int end) =>
        _building.Add(new LinkRecord(previous, (ulong)end, _sequence - 1).ToHeader(_building.BatchNumber), default);

    /// <summary>Takes the result of a look at the disk, and prepares a next segment of at most <c>nextBytesMax</c> if one is due.</summary>
    public void Follow(long freeBytes, int nextBytesMax)
    {
        FreeBytes = freeBytes;
        _nextBytesMax = nextBytesMax;
        _lookedAt = (_nextSegment, _position);
        PrepareNext();
    }

    /// <summary>The least size of the segment that a record begins.</summary>
    private int SegmentFor(int payload)
    {
        var bytes = sizes.Within(sizes.After(Active.Bytes, FreeBytes), maker.IsBusy ? 0 : _nextBytesMax);
        while (payload > BatchLayout.PayloadBytesMax(bytes, options.SectorBytes))
        {
            bytes = sizes.CanShrink ? bytes * SegmentSizes.Growth : sizes.Full;
        }

        return bytes;
    }

    private void Seal(Segment segment)
    {
        try
        {
            SegmentHeader.Seal(segment.File);
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            throw health.Fail(failure);
        }
    }

    private void RemovePadding()
    {
        try
        {
            Active.IsPadded = false;
            Active.File.Shorten(Active.Bytes);
        }
        catch (IOException failure)
        {
            throw health.Fail(failure);
        }
    }

    private void PrepareNext()
    {
        if (Active.IsPadded && !sizes.Pads)
        {
            RemovePadding();
        }

        maker.Throttle(hasTime: !IsScarce && _position < Active.Bytes / 4 * 3);

        // The next segment is normally prepared once an eighth of this one is used. If space is scarce, it is prepared at once, because on
        // a full disk the log accepts too few entries to reach that mark.
        if ((IsPastBeginning || IsScarce || maker.IsShort) && !maker.IsBusy && _nextBytesMax > 0)
        {
            var bytes = sizes.Within(sizes.After(Active.Bytes, FreeBytes), _nextBytesMax);
            maker.Start(_nextSegment, bytes, isForBulk: !IsScarce && _position / Math.Max(1, _batches) > options.BulkBatchBytes);
        }
    }

    private void SealOpenBatch()
    {
        if (_building.IsOpen)
        {
            _position = _building.Seal();
            Invariant.Check(_position <= Active.Bytes);
            _sequence++;
            _batches++;
            PrepareNext();
        }
    }

    private void Roll(int bytes, bool isForBulk = false)
    {
        Segment made;
        try
        {
            made = maker.Take(_nextSegment, bytes, isForBulk);
        }
        catch (IOException failure)
        {
            throw health.Fail(failure);
        }

        // The old segment must not be deleted before the first batch of the new one is on disk. Until then, recovery finds the end of the
        // log only in the old one.
        _active?.NeedUntil(_sequence);
        made.Unsealed = sizes.Format >= SegmentHeader.SealFormatMin ? segments.Newest : null;
        segments.Add(made);
        _active = made;
        (_position, _batches) = (options.SectorBytes, 0);
        _nextSegment++;
    }
}
