using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// Encodes batches (the records of one write and sync) in memory, exactly as the log's segment files will contain them. Usually there is
/// one batch. There are several if records did not fit in the rest of a segment. The buffer grows to the largest flush and is reused, so
/// that steady use does not allocate. In a small heap, a large buffer is not kept.
/// </summary>
internal sealed class BatchBuffer(int sectorBytes)
{
    private const int FirstSectors = 16;

    private readonly List<Batch> _batches = [with(4)];
    private AlignedBytes _bytes = new(FirstSectors * sectorBytes);

    // Invariant: _start <= _end <= _bytes.Length. The records of the open batch are in [_start, _end).
    private int _start;
    private int _end;
    private int _count;
    private Batch _open;

    /// <summary>A batch: its place in this buffer and in its segment.</summary>
    internal readonly record struct Batch(int Start, int Length, Segment Segment, int FileStart, ulong Sequence);

    /// <summary>Whether a batch is open for records.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether there is nothing to flush.</summary>
    public bool IsEmpty => !IsOpen && _batches.Count == 0;

    /// <summary>Bytes encoded so far.</summary>
    public int Bytes => _end;

    /// <summary>The sealed batches, in order.</summary>
    public ReadOnlySpan<Batch> Batches => CollectionsMarshal.AsSpan(_batches);

    /// <summary>The low 32 bits of the open batch's number.</summary>
    public uint BatchNumber => (uint)_open.Sequence;

    /// <summary>The bytes of a sealed batch.</summary>
    public ReadOnlySpan<byte> this[in Batch batch] => _bytes.Slice(batch.Start, batch.Length);

    /// <summary>Starts a batch that will be written at <paramref name="fileStart"/> of a segment.</summary>
    public void Open(Segment segment, int fileStart, ulong sequence)
    {
        Invariant.Check(!IsOpen && fileStart % sectorBytes == 0);
        _open = new(_end, 0, segment, fileStart, sequence);
        _start = _end;
        _count = 0;
        IsOpen = true;
    }

    /// <summary>Whether the open batch still ends before <paramref name="segmentBytes"/> if a record is added.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Fits(int payload, int segmentBytes) =>
        _open.FileStart + BatchLayout.Total((long)(_end - _start) + RecordHeader.Padded(payload), _count + 1, sectorBytes) <= segmentBytes;

    /// <summary>Adds a record to the open batch.</summary>
    /// <returns>The offset of the record in the segment.</returns>
    public int Add(in RecordHeader header, ReadOnlySpan<byte> payload)
    {
        Invariant.Check(IsOpen);
        var bytes = RecordHeader.Padded(payload.Length);
        if (bytes > _bytes.Length - _end)
        {
            Grow(bytes);
        }

        header.Write(_bytes.Slice(_end, bytes), payload, _open.Segment.Salt);
        var at = _open.FileStart + (_end - _start);
        _end += bytes;
        _count++;
        return at;
    }

    /// <summary>
    /// Ends the open batch. Adds the end record, padding, the frame (a trailer with copies of the record headers), and padding.
    /// </summary>
    /// <returns>The offset in the segment where the next batch can start.</returns>
    public int Seal()
    {
        var count = _count;
        Add(
            new()
            {
                Type = RecordType.End,
                Batch = BatchNumber,
                Index = new((ulong)count),
            },
            default
        );
        var recordBytes = _end - _start;
        var frameStart = _start + BatchLayout.Align(recordBytes, sectorBytes);
        var length = FrameHeader.LengthOf(count);
        var end = frameStart + BatchLayout.Align(length, sectorBytes);
        if (end > _bytes.Length)
        {
            Grow(end - _end);
        }

        _bytes.Slice(_end, frameStart - _end).Clear();
        var frame = _bytes.Slice(frameStart, length);
        CopyHeaders(_bytes.Slice(_start, recordBytes), frame[FrameHeader.Bytes..]);
        new FrameHeader
        {
            Sequence = _open.Sequence,
            Segment = _open.Segment.Number,
            Start = _open.FileStart,
            RecordBytes = recordBytes,
            Count = count,
        }.Write(frame, _open.Segment.Salt);
        _bytes.Slice(frameStart + length, end - frameStart - length).Clear();
        _end = end;
        _batches.Add(_open with { Length = end - _start });
        IsOpen = false;
        return _open.FileStart + (end - _start);
    }

    /// <summary>Empties the buffer.</summary>
    public void Clear()
    {
        Invariant.Check(!IsOpen);
        _batches.Clear();
        _start = _end = _count = 0;
        if (!IsKept(_bytes.Length))
        {
            _bytes = new(FirstSectors * sectorBytes);
        }
    }

    private static bool IsKept(int bytes) => bytes <= ByteArrays.TightBytesMax || !HeapRoom.Process.IsTight;

    private static void CopyHeaders(ReadOnlySpan<byte> records, Span<byte> copies)
    {
        for (; copies.Length > 0; copies = copies[RecordHeader.Bytes..])
        {
            records[..RecordHeader.Bytes].CopyTo(copies);
            records = records[RecordHeader.Padded(MemoryMarshal.Read<int>(records[4..]))..];
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow(int more)
    {
        var bytes = (int)Math.Min(AlignedBytes.LengthMax, ((long)_end + more) * 5 / 4);
        Invariant.Check(bytes - _end >= more);

        // The pinned heap is never compacted, so a buffer for one flush would leave a gap there that other objects cannot use.
        _bytes = _bytes.Grow(bytes, _end, isPinned: IsKept(bytes));
    }
}
