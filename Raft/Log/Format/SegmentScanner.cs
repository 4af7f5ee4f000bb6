using System.Buffers.Binary;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// Reads a segment from its first batch to its last, and distinguishes unfinished writes from damage. A batch is written only after the
/// previous one was synced, so any data after a damaged batch proves that the batch was acknowledged. For the last batch of the log, there
/// is no such proof. It counts as torn, and is dropped as never acknowledged, if a sector of each damaged record is still zero as before
/// the write, or if both the records and the frame are damaged. Time and memory are linear in the size of the segment.
/// </summary>
internal ref struct SegmentScanner
{
    private readonly ReadOnlySpan<byte> _segment;
    private readonly ulong _number;
    private readonly uint _salt;
    private readonly int _sectorBytes;
    private readonly bool _isLast;
    private readonly IRecordSink _sink;

    private int _at;
    private ulong _sequence;
    private long _batches;
    private int _lastStart;
    private int _lastRecordBytes;
    private int _tornBytes;
    private long _damagedRecords;
    private ulong _lostBatches;

    /// <summary>Prepares a scan.</summary>
    /// <param name="segment">All bytes of the segment, up to the end that the next segment states.</param>
    /// <param name="number">The segment's number.</param>
    /// <param name="salt">The salt of the segment.</param>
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

    /// <summary>The number of bytes at the end that are known to be zeros. No search touches them.</summary>
    public int ZeroBytes { get; init; }

    private readonly int SearchEnd => _segment.Length - ZeroBytes;

    /// <summary>Reads the next batch if it is undamaged. <see cref="Run"/> can continue from there.</summary>
    public bool TryReadBatch() => Whole();

    /// <summary>Scans.</summary>
    /// <param name="nextSequence">
    /// The number of the next segment's first batch; zero if it is unknown or <c>isLast</c> is true. Missing batches before it are reported
    /// as lost.
    /// </param>
    public ScanResult Run(ulong nextSequence)
    {
        while (_at < _segment.Length)
        {
            if (!Whole() && !Damaged())
            {
                break;
            }
        }

        if (!_isLast && nextSequence > _sequence && _sequence > 0)
        {
            Hole(nextSequence);
        }

        return new(_batches, _sequence, _at, _lastStart, _lastRecordBytes, _tornBytes, _damagedRecords, _lostBatches);
    }

    /// <summary>Reads the batch at the current place if all its records are undamaged. Its frame is then not needed.</summary>
    private bool Whole()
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
                // The first batch of the oldest segment has no expected number. Its frame contains the upper half.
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

    /// <summary>Decides what a damaged batch at the current place means.</summary>
    /// <returns>Whether the scan continues.</returns>
    private bool Damaged()
    {
        if (!FindFrame(_at, out var frame, out var frameAt))
        {
            if (!_isLast)
            {
                return false;
            }

            _tornBytes = Evidence(out var stray) ? 0 : Written();
            if (stray > 0)
            {
                // The batch before it was synced, and must not be written again: behind the hole, it would count as newer than the loss.
                _lastRecordBytes = 0;
                Hole(stray + 1);
            }

            return false;
        }

        if (frame.Start != _at)
        {
            // A later batch was written, so this one had been acknowledged.
            Hole(frame.Sequence);
            _at = frame.Start;
            _sequence = frame.Sequence;
            return true;
        }

        var next = frameAt + BatchLayout.Align(frame.Length, _sectorBytes);
        var isVouchedFor = !_isLast || FindFrame(next, out _, out _);
        var copies = _segment.Slice(frameAt + FrameHeader.Bytes, frame.Count * RecordHeader.Bytes);
        if (!isVouchedFor && IsTorn(frame, copies))
        {
            _tornBytes = next - _at;
            return false;
        }

        if (_sequence != 0 && frame.Sequence > _sequence)
        {
            Hole(frame.Sequence);
        }

        EmitCopies(frame, copies);
        Accept(frame.Sequence, 0, Math.Min(next, _segment.Length));
        return true;
    }

    /// <summary>
    /// Finds the next valid frame at or after <paramref name="from"/> whose position is right and whose number is not too old.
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

    /// <summary>Whether there is a frame of an unread batch in a wrong place. A misplaced write was also acknowledged.</summary>
    private readonly bool Evidence(out ulong sequence)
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
    private readonly int Written() => _segment[_at..Math.Max(_at, SearchEnd)].LastIndexOfAnyExcept((byte)0) + 1;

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
                if (!TouchesUnwritten(at, bytes))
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

    /// <summary>Whether one of the sectors that contain these bytes is completely zero.</summary>
    private readonly bool TouchesUnwritten(int at, int bytes)
    {
        for (var sector = at & -_sectorBytes; sector < at + bytes; sector += _sectorBytes)
        {
            if (!_segment.Slice(sector, _sectorBytes).ContainsAnyExcept((byte)0))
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

    private void Hole(ulong until)
    {
        var first = _sequence == 0 ? 1 : _sequence;
        _lostBatches += until > first ? until - first : 1;
        _sink.OnHole(first, until > first ? until - 1 : first);
        _sequence = Math.Max(_sequence, until);
    }
}
