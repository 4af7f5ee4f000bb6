using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The frame that ends a batch, which is one write to the log. It has its own sectors after the batch's records. It contains the position
/// and number of the batch, followed by a copy of every record header. So a single damaged sector never affects both a header and its copy.
/// The little-endian fields and their sizes in bytes: magic 8, checksum 4, count 4, sequence 8, segment 8, start 4, record bytes 4, zeros
/// 24. The checksum covers everything after it, including the copies, and starts from the segment's salt, a seed that differs between
/// segments.
/// </summary>
internal readonly record struct FrameHeader
{
    public const int Bytes = 64;

    private const ulong Magic = 0x454d_4152_4647_4c57;

    /// <summary>The number of the batch. Numbers are consecutive in the whole log.</summary>
    public ulong Sequence { get; init; }

    /// <summary>The number of the segment.</summary>
    public ulong Segment { get; init; }

    /// <summary>The offset of the batch's first record in the segment.</summary>
    public int Start { get; init; }

    /// <summary>The size of the records in bytes, including the end record, before padding to a sector.</summary>
    public int RecordBytes { get; init; }

    /// <summary>The number of copied record headers: all except the end record's.</summary>
    public int Count { get; init; }

    /// <summary>The size of the frame with its copies in bytes, before padding to a sector.</summary>
    public int Length => LengthOf(Count);

    /// <summary>The size of a frame for <paramref name="count"/> records in bytes.</summary>
    public static int LengthOf(int count) => Bytes + (count * RecordHeader.Bytes);

    /// <summary>Writes the header and the checksum. The buffer must already contain the copies.</summary>
    public void Write(Span<byte> destination, uint salt)
    {
        Invariant.Check(destination.Length == Length);
        destination[..Bytes].Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(destination, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(destination[12..], Count);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[16..], Sequence);
        BinaryPrimitives.WriteUInt64LittleEndian(destination[24..], Segment);
        BinaryPrimitives.WriteInt32LittleEndian(destination[32..], Start);
        BinaryPrimitives.WriteInt32LittleEndian(destination[36..], RecordBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[8..], Crc32C.Append(salt, destination[12..]));
    }

    /// <summary>Reads the frame at the start of <paramref name="source"/>. Returns false if it is damaged or missing.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, uint salt, out FrameHeader frame)
    {
        frame = default;
        if (source.Length < Bytes || BinaryPrimitives.ReadUInt64LittleEndian(source) != Magic)
        {
            return false;
        }

        var count = BinaryPrimitives.ReadInt32LittleEndian(source[12..]);
        if (count < 0 || count > (source.Length - Bytes) / RecordHeader.Bytes)
        {
            return false;
        }

        if (BinaryPrimitives.ReadUInt32LittleEndian(source[8..]) != Crc32C.Append(salt, source[12..LengthOf(count)]))
        {
            return false;
        }

        frame = new()
        {
            Count = count,
            Sequence = BinaryPrimitives.ReadUInt64LittleEndian(source[16..]),
            Segment = BinaryPrimitives.ReadUInt64LittleEndian(source[24..]),
            Start = BinaryPrimitives.ReadInt32LittleEndian(source[32..]),
            RecordBytes = BinaryPrimitives.ReadInt32LittleEndian(source[36..]),
        };
        return true;
    }
}
