using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// Reads a segment from its first batch to its last, and distinguishes unfinished writes from damage. A batch is one write: its records,
/// followed by a frame with copies of their headers. A batch is written only after the previous one was synced, so any data after a damaged
/// batch proves that the batch was acknowledged. For the last batch of the log, there is no such proof. It counts as torn, and is dropped
/// as never acknowledged, if a sector of each damaged record is still zero as before the write, or if both the records and the frame are
/// damaged. Time and memory are linear in the size of the segment.
/// </summary>
/// <remarks>
/// Batches 40 and 41 are in the newest segment, and a record of one of them fails its checksum:
/// - If it is in batch 40, the existence of 41 proves that 40 was synced and acknowledged. The record is reported as damaged, and peers
///   repair it. Cutting the log there would silently drop acknowledged entries.
/// - If it is in batch 41 and one of its sectors is all zeros, the power failed during the write. The batch is dropped. Reporting damage
///   would make the node wait for an entry that perhaps no peer has.
///   Many disks write only 512 bytes at once, so a blank block of that size counts too, unless one flipped bit explains the checksum.
/// - If it is in batch 41 and nothing is blank, the write was complete and the bytes changed later. It is reported as damaged.
/// </remarks>
internal ref struct SegmentScanner
{
    private readonly ReadOnlySpan<byte> _segment;
    private readonly ulong _number;
    private readonly uint _salt;
    private readonly int _sectorBytes;
    private readonly bool _isLast;
    private readonly IRecordSink _sink;

    // The offset and the expected number of the next batch. The number is zero while it is unknown.
    private int _at;
    private ulong _sequence;
    private long _batches;
    private int _lastStart;
    private int _lastRecordBytes;
    private int _tornBytes;
    private long _damagedRecords;
    private ulong _lostBatches;

    /// <summary>Prepares a scan.</summary>
    /// <param name="segment">The bytes of the segment, up to the end offset that the next segment has recorded for it, if any.</param>
    /// <param name="number">The segment's number.</param>
    /// <param name="salt">The start value of the segment's checksums.</param>
    /// <param name="sectorBytes">The sector size of the folder.</param>
    /// <param name="sequence">The number of the first batch; zero if it is unknown.</param>
    /// <param name="isLast">Whether this is the last segment, so that no later one proves that its batches were acknowledged.</param>
    /// <param name="sink">Receives the content.</param>
    public SegmentScanner(
        ReadOnlySpan<byte> segment,
        ulong number,
        uint salt,
        int sectorBytes,
        ulong sequence,
        bool isLast,
        IRecordSink sink
    )
    {
        _segment = segment;
        _number = number;
        _salt = salt;
        _sectorBytes = sectorBytes;
        _sequence = sequence;
        _isLast = isLast;
        _sink = sink;
        _at = sectorBytes;
    }

    /// <summary>What happened to a batch that is not intact.</summary>
    private enum Damage
    {
        /// <summary>No frame follows, so the segment's batches end here.</summary>
        NoFrame,

        /// <summary>The batch's own frame is gone too. The frame of a later batch proves that this one was acknowledged.</summary>
        Lost,

        /// <summary>The batch is the log's last batch, and its write did not finish. It was never acknowledged.</summary>
        Torn,

        /// <summary>
        /// The batch may have been acknowledged. The header copies in its frame tell which records the peers must repair.
        /// </summary>
        Repairable,
    }

    /// <summary>The number of bytes at the end of the segment that are known to be zeros. Searches skip them.</summary>
    public int ZeroBytes { get; init; }

    private readonly int SearchEnd => _segment.Length - ZeroBytes;

    /// <summary>Reads the next batch if it is undamaged. <see cref="Run"/> can continue from there.</summary>
    public bool TryReadBatch() => TryReadIntactBatch();

    /// <summary>Passes all remaining batches to the sink, and reports how the segment ends.</summary>
    /// <param name="nextSequence">
    /// The number of the next segment's first batch; zero if it is unknown or <c>isLast</c> is true. Missing batches before it are reported
    /// as lost.
    /// </param>
    public ScanResult Run(ulong nextSequence)
    {
        while (_at < _segment.Length)
        {
            if (!TryReadIntactBatch() && !TryPassDamage())
            {
                break;
            }
        }

        // The next segment names the end of this one. So if this one is blank up to there, it has lost its batches.
        if (!_isLast && nextSequence > _sequence && (_sequence > 0 || _segment.Length > _sectorBytes))
        {
            ReportLostBatches(nextSequence);
        }

        return new(_batches, _sequence, _at, _lastStart, _lastRecordBytes, _tornBytes, _damagedRecords, _lostBatches);
    }

    /// <summary>Reads the batch at the current place if all its records are undamaged. Its frame is then not needed.</summary>
    private bool TryReadIntactBatch()
    {
        var batch = _sequence;
        var end = _at;
        var count = 0UL;
        while (true)
        {
            if (!RecordHeader.IsIntact(_segment[end..], _salt))
            {
                return false;
            }

            var record = _segment[end..];
            var number = BinaryPrimitives.ReadUInt32LittleEndian(record[12..]);
            if (count == 0 && batch == 0)
            {
                // The first batch of the oldest segment has no expected number. A record has only the low 32 bits of that number, so the
                // rest comes from the frame.
                batch = FullNumber(number);
            }

            if (number != (uint)batch)
            {
                return false;
            }

            var bytes = RecordHeader.Padded(BinaryPrimitives.ReadInt32LittleEndian(record[4..]));
            if (bytes > record.Length)
            {
                return false;
            }

            end += bytes;
            if (record[8] == (byte)RecordType.End)
            {
                if (BinaryPrimitives.ReadUInt64LittleEndian(record[32..]) != count)
                {
                    return false;
                }

                break;
            }

            count++;
        }

        var frameAt = _at + BatchLayout.Align(end - _at, _sectorBytes);
        var next = frameAt + BatchLayout.Align(FrameHeader.LengthOf((int)count), _sectorBytes);
        if (next > _segment.Length)
        {
            return false;
        }

        Emit(batch, end);
        Accept(batch, end - _at, next);
        return true;
    }

    private readonly void Emit(ulong batch, int end)
    {
        for (var at = _at; at < end - RecordHeader.Bytes; )
        {
            var header = RecordHeader.Read(_segment[at..]);
            _sink.OnRecord(batch, header, at, _segment.Slice(at + RecordHeader.Bytes, header.Length), isIntact: true);
            at += RecordHeader.Padded(header.Length);
        }
    }

    private void Accept(ulong batch, int recordBytes, int next)
    {
        _batches++;
        _lastStart = _at;
        _lastRecordBytes = recordBytes;
        _sequence = batch + 1;
        _at = next;
    }

    private readonly ulong FullNumber(uint low) =>
        FindFrame(_at, out var frame, out _) && frame.Start == _at && (uint)frame.Sequence == low ? frame.Sequence : low;

    /// <summary>Handles a batch that is not intact.</summary>
    /// <returns>Whether the scan continues.</returns>
    private bool TryPassDamage()
    {
        switch (Diagnose(out var frame, out var copies, out var next))
        {
            case Damage.NoFrame:
                if (_isLast)
                {
                    InspectEndOfLog();
                }

                return false;
            case Damage.Lost:
                ReportLostBatches(frame.Sequence);
                _at = frame.Start;
                _sequence = frame.Sequence;
                return true;
            case Damage.Torn:
                _tornBytes = next - _at;
                return false;
            default:
                if (_sequence != 0 && frame.Sequence > _sequence)
                {
                    ReportLostBatches(frame.Sequence);
                }

                EmitCopies(frame, copies);
                Accept(frame.Sequence, 0, Math.Min(next, _segment.Length));
                return true;
        }
    }

    /// <summary>Decides what happened to the batch at the current place, which is not intact.</summary>
    /// <param name="frame">The next valid frame, if there is one.</param>
    /// <param name="copies">The copies of the record headers in that frame, if it belongs to this batch.</param>
    /// <param name="next">The offset after that frame, if it belongs to this batch.</param>
    private readonly Damage Diagnose(out FrameHeader frame, out ReadOnlySpan<byte> copies, out int next)
    {
        copies = default;
        next = 0;
        if (!FindFrame(_at, out frame, out var frameAt))
        {
            return Damage.NoFrame;
        }

        if (frame.Start != _at)
        {
            return Damage.Lost;
        }

        next = frameAt + BatchLayout.Align(frame.Length, _sectorBytes);
        var isVouchedFor = !_isLast || FindFrame(next, out _, out _);
        copies = _segment.Slice(frameAt + FrameHeader.Bytes, frame.Count * RecordHeader.Bytes);
        if (!isVouchedFor && IsTorn(frame, copies))
        {
            return Damage.Torn;
        }

        return Damage.Repairable;
    }

    /// <summary>
    /// Checks whether the bytes after the log's last frame are a torn write, or the place where an acknowledged batch is missing because
    /// the disk wrote it elsewhere.
    /// </summary>
    private void InspectEndOfLog()
    {
        _tornBytes = FindMisplacedFrame(out var stray) ? 0 : CountWrittenBytes();
        if (stray > 0)
        {
            // Opening the log normally rewrites the last batch, in case it is not on disk. A size of zero prevents that: the misplaced
            // later batch proves that the last readable batch is on disk. Also, a copy written after the lost batches would look newer than
            // them, and hide the loss.
            _lastRecordBytes = 0;
            ReportLostBatches(stray + 1);
        }
    }

    /// <summary>
    /// Finds the next valid frame at or after <paramref name="from"/> that lies where its own header says, and whose batch number is at
    /// least the expected one.
    /// </summary>
    private readonly bool FindFrame(int from, out FrameHeader frame, out int at)
    {
        for (at = from; at < SearchEnd; at += _sectorBytes)
        {
            if (
                FrameHeader.TryRead(_segment[at..], _salt, out frame)
                && frame.Segment == _number
                && frame.Sequence >= _sequence
                && frame.Start >= _at
                && frame.Start % _sectorBytes == 0
                && frame.RecordBytes >= RecordHeader.Bytes
                && frame.RecordBytes <= _segment.Length
                && frame.Start + BatchLayout.Align(frame.RecordBytes, _sectorBytes) == at
                && AddsUp(frame, _segment.Slice(at + FrameHeader.Bytes, frame.Count * RecordHeader.Bytes))
            )
            {
                return true;
            }
        }

        frame = default;
        return false;
    }

    /// <summary>Whether the copied headers describe exactly the records of the frame.</summary>
    private static bool AddsUp(in FrameHeader frame, ReadOnlySpan<byte> copies)
    {
        long bytes = RecordHeader.Bytes;
        for (; copies.Length > 0; copies = copies[RecordHeader.Bytes..])
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(copies[4..]);
            if (length < 0 || length > frame.RecordBytes)
            {
                return false;
            }

            bytes += RecordHeader.Padded(length);
        }

        return bytes == frame.RecordBytes;
    }

    /// <summary>
    /// Searches the whole segment for the frame of a batch that the scan has not reached. Such a frame means that the disk wrote an
    /// acknowledged batch to the wrong place.
    /// </summary>
    private readonly bool FindMisplacedFrame(out ulong sequence)
    {
        sequence = 0;
        for (var at = _sectorBytes; at < SearchEnd && _sequence > 0; at += _sectorBytes)
        {
            if (
                FrameHeader.TryRead(_segment[at..], _salt, out var frame)
                && frame.Segment == _number
                && frame.Sequence >= _sequence
                && (long)frame.Start + frame.RecordBytes <= _segment.Length
            )
            {
                sequence = Math.Max(sequence, frame.Sequence);
            }
        }

        return sequence > 0;
    }

    /// <summary>The number of bytes from here to the last one that is not zero.</summary>
    private readonly int CountWrittenBytes() => _segment[_at..Math.Max(_at, SearchEnd)].LastIndexOfAnyExcept((byte)0) + 1;

    /// <summary>Whether the batch has damaged records, and each of them touches a sector that was never written.</summary>
    private readonly bool IsTorn(in FrameHeader frame, ReadOnlySpan<byte> copies)
    {
        var at = frame.Start;
        var isAnyDamaged = false;
        for (; copies.Length > 0; copies = copies[RecordHeader.Bytes..])
        {
            var header = RecordHeader.Read(copies);
            var bytes = RecordHeader.Padded(header.Length);
            if (!IsWhole(header, copies, at))
            {
                isAnyDamaged = true;
                if (!IsUnfinished(at, header.Length))
                {
                    return false;
                }
            }

            at += bytes;
        }

        return isAnyDamaged;
    }

    private readonly bool IsWhole(in RecordHeader header, ReadOnlySpan<byte> copy, int at) =>
        header.Length >= 0
        && (long)at + RecordHeader.Padded(header.Length) <= _segment.Length
        && _segment.Slice(at, RecordHeader.Bytes).SequenceEqual(copy[..RecordHeader.Bytes])
        && RecordHeader.IsIntact(_segment.Slice(at, RecordHeader.Bytes + header.Length), _salt);

    /// <summary>Whether a damaged record has a part that was never written.</summary>
    private readonly bool IsUnfinished(int at, int payloadBytes)
    {
        var bytes = RecordHeader.Padded(payloadBytes);
        if (TouchesZeros(at, bytes, _sectorBytes))
        {
            return true;
        }

        // A payload can have such a short run of zeros by itself, so an error that the checksum can correct is no torn write.
        return TouchesZeros(at, bytes, LogLimits.SectorBytesMin)
            && BitCorrection.Correct(_segment.Slice(at, RecordHeader.Bytes + payloadBytes).ToArray(), _salt) is null;
    }

    /// <summary>Whether one of the aligned blocks that contain these bytes is completely zero.</summary>
    private readonly bool TouchesZeros(int at, int bytes, int blockBytes)
    {
        for (var block = at & -blockBytes; block < at + bytes; block += blockBytes)
        {
            if (!_segment.Slice(block, blockBytes).ContainsAnyExcept((byte)0))
            {
                return true;
            }
        }

        return false;
    }

    private void EmitCopies(in FrameHeader frame, ReadOnlySpan<byte> copies)
    {
        var at = frame.Start;
        for (; copies.Length > 0; copies = copies[RecordHeader.Bytes..])
        {
            var header = RecordHeader.Read(copies);
            var isWhole = IsWhole(header, copies, at);
            _damagedRecords += isWhole ? 0 : 1;
            _sink.OnRecord(frame.Sequence, header, at, isWhole ? _segment.Slice(at + RecordHeader.Bytes, header.Length) : default, isWhole);
            at += RecordHeader.Padded(header.Length);
        }
    }

    /// <summary>Reports the batches from the expected one up to <c>until</c>, exclusive, as lost. It reports at least one.</summary>
    private void ReportLostBatches(ulong until)
    {
        var first = _sequence == 0 ? 1 : _sequence;
        _lostBatches += until > first ? until - first : 1;
        _sink.OnHole(first, until > first ? until - 1 : first);
        _sequence = Math.Max(_sequence, until);
    }
}
