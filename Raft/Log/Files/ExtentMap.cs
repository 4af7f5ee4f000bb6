using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// The map file of a part, which is an immutable piece of stored data that snapshots share. Most of the part's bytes are not copied: they
/// are extents (byte ranges) of one log segment. The map holds the remaining bytes, and says where the extents go between them.
/// </summary>
/// <remarks>
/// The file has two identical halves of whole sectors, so that one damaged sector loses nothing. A half has a checksum and the length of
/// its pieces in 4 little-endian bytes each, the pieces, and zeros. A piece has three varints, followed by literal bytes of the part. The
/// varints are the number of literal bytes, the length of the extent that follows them in the part, and that extent's distance in the
/// segment from the end of the previous extent. If "abc" is at offset 100 of the segment and "de" at 110, the part "1abc2de3" has the
/// pieces (1, 3, 100, "1"), (1, 2, 7, "2") and (1, 0, 0, "3").
/// </remarks>
internal static class ExtentMap
{
    private const int HeaderBytes = 2 * sizeof(uint);

    /// <summary>The maximum bytes of a piece's three varints, each of which is below 2^31.</summary>
    private const int PieceBytesMax = 15;

    /// <summary>The largest gap between two extents that one read spans. Reading the gap is faster than a second read.</summary>
    private const int GapBytesMax = 32 << 10;

    /// <summary>The maximum size of a single read that covers several extents.</summary>
    private const int WindowBytesMax = 512 << 10;

    /// <summary>The segment that holds more than half of a part's bytes in consecutive extents; 0 if there is none.</summary>
    public static ulong ChooseSegment(ReadOnlySpan<LogExtent> logged, int partBytes)
    {
        var segment = 0UL;
        var bytes = 0;
        foreach (ref readonly var extent in logged)
        {
            bytes = extent.Length + (extent.Position.Segment == segment ? bytes : 0);
            segment = extent.Position.Segment;
            if (bytes > partBytes / 2)
            {
                return segment;
            }
        }

        return 0;
    }

    /// <summary>
    /// Writes the map of a part. An extent is copied into the map if it lies in another segment, or starts before the end of the previous
    /// extent.
    /// </summary>
    public static void Write(IFile file, ReadOnlySpan<byte> part, ReadOnlySpan<LogExtent> logged, ulong segment)
    {
        var buffer = ByteArrays.Rent(HeaderBytes + part.Length + ((logged.Length + 1) * PieceBytesMax) + LogLimits.SectorBytesDefault);
        var length = HeaderBytes;
        var done = 0;
        var segmentEnd = 0;
        foreach (ref readonly var extent in logged)
        {
            if (extent.Position.Segment == segment && extent.Position.Offset >= segmentEnd)
            {
                length += WritePiece(buffer.AsSpan(length), part[done..extent.Start], extent.Length, extent.Position.Offset - segmentEnd);
                done = extent.Start + extent.Length;
                segmentEnd = extent.Position.Offset + extent.Length;
            }
        }

        length += WritePiece(buffer.AsSpan(length), part[done..], extentBytes: 0, distance: 0);
        var half = buffer.AsSpan(0, (length + LogLimits.SectorBytesDefault - 1) & -LogLimits.SectorBytesDefault);
        half[length..].Clear();
        BinaryPrimitives.WriteInt32LittleEndian(half[sizeof(uint)..], length - HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(half, Crc32C.Of(half[sizeof(uint)..length]));
        file.WriteAt(half, 0);
        file.WriteAt(half, half.Length);
        ByteArrays.Return(buffer);
    }

    /// <summary>Reads a range of a part.</summary>
    /// <param name="map">Its map.</param>
    /// <param name="segment">Its segment.</param>
    /// <param name="position">The start of the range.</param>
    /// <param name="destination">Receives the range.</param>
    public static PartRead Read(IFile map, IFile segment, int position, Span<byte> destination)
    {
        // Each half of the map is at most twice the size of its part, which bounds the buffer even if the file is too long.
        var buffer = ByteArrays.Rent((int)Math.Min(map.Length, 4L * LogLimits.PartBytesMax));
        var file = buffer.AsSpan(0, map.ReadAt(buffer, 0));
        var first = PiecesOf(file);
        var second = PiecesOf(file[(file.Length / 2)..]);
        var extents = new List<LogExtent>();
        var isRead = TryCopyOwn(first.IsEmpty ? second : first, position, destination, extents);
        var isSound = file[..(file.Length / 2)].SequenceEqual(file[(file.Length / 2)..]);
        ByteArrays.Return(buffer);
        return !isRead || !TryGather(segment, CollectionsMarshal.AsSpan(extents), destination) ? PartRead.Missing
            : isSound ? PartRead.Complete
            : PartRead.Salvaged;
    }

    private static int WritePiece(Span<byte> piece, ReadOnlySpan<byte> own, int extentBytes, int distance)
    {
        var length = Varint.Write(piece, (uint)own.Length);
        length += Varint.Write(piece[length..], (uint)extentBytes);
        length += Varint.Write(piece[length..], (uint)distance);
        own.CopyTo(piece[length..]);
        return length + own.Length;
    }

    /// <summary>The pieces of a half; empty if it is damaged.</summary>
    private static ReadOnlySpan<byte> PiecesOf(ReadOnlySpan<byte> half)
    {
        if (half.Length < HeaderBytes)
        {
            return default;
        }

        var length = BinaryPrimitives.ReadUInt32LittleEndian(half[sizeof(uint)..]);
        var isIntact =
            length <= half.Length - HeaderBytes
            && BinaryPrimitives.ReadUInt32LittleEndian(half) == Crc32C.Of(half[sizeof(uint)..(HeaderBytes + (int)length)]);
        return isIntact ? half.Slice(HeaderBytes, (int)length) : default;
    }

    /// <summary>
    /// Copies the literal bytes of the pieces into a range of the part, and lists the extents that fill the rest of that range.
    /// </summary>
    /// <returns>Whether the pieces cover the whole range.</returns>
    private static bool TryCopyOwn(ReadOnlySpan<byte> pieces, int position, Span<byte> destination, List<LogExtent> extents)
    {
        // The current position in the part, relative to the start of the requested range. It is negative before that range.
        var at = (long)-position;
        var segmentAt = 0L;
        while (at < destination.Length)
        {
            if (
                !Varint.TryRead(ref pieces, out var own)
                || !Varint.TryRead(ref pieces, out var length)
                || !Varint.TryRead(ref pieces, out var distance)
                || own > (uint)pieces.Length
                || Math.Max(length, distance) > (ulong)(LogLimits.SegmentBytesMax - segmentAt)
            )
            {
                return false;
            }

            var (start, count) = Clip(at, (int)own, destination.Length);
            if (count > 0)
            {
                pieces.Slice((int)(start - at), count).CopyTo(destination[start..]);
            }

            pieces = pieces[(int)own..];
            at += (int)own;
            segmentAt += (int)distance;
            (start, count) = Clip(at, (int)length, destination.Length);
            if (segmentAt + (int)length > LogLimits.SegmentBytesMax)
            {
                return false;
            }

            if (count > 0)
            {
                extents.Add(new(start, count, new(Segment: 0, (int)(segmentAt + start - at))));
            }

            at += (int)length;
            segmentAt += (int)length;
        }

        return true;
    }

    /// <summary>Clips a range to the interval from 0 to <c>end</c>.</summary>
    private static (int Start, int Count) Clip(long start, int length, int end)
    {
        var clipped = (int)Math.Clamp(start, 0, end);
        return (clipped, (int)Math.Clamp(start + length, 0, end) - clipped);
    }

    /// <summary>
    /// Reads extents from the segment, with one read for those that lie close together. Returns false if the segment is too short.
    /// </summary>
    private static bool TryGather(IFile segment, ReadOnlySpan<LogExtent> extents, Span<byte> destination)
    {
        var window = ByteArrays.Rent(extents.Length > 1 ? WindowBytesMax : 0);
        var isRead = true;
        while (isRead && !extents.IsEmpty)
        {
            var from = extents[0].Position.Offset;
            var until = from + extents[0].Length;
            var count = 1;
            for (; count < extents.Length; count++)
            {
                var next = extents[count].Position.Offset;
                if (next - until > GapBytesMax || next + extents[count].Length - from > WindowBytesMax)
                {
                    break;
                }

                until = next + extents[count].Length;
            }

            var target = count == 1 ? destination.Slice(extents[0].Start, until - from) : window.AsSpan(0, until - from);
            isRead = segment.ReadAt(target, from) == target.Length;
            foreach (ref readonly var extent in count == 1 ? [] : extents[..count])
            {
                window.AsSpan(extent.Position.Offset - from, extent.Length).CopyTo(destination[extent.Start..]);
            }

            extents = extents[count..];
        }

        ByteArrays.Return(window);
        return isRead;
    }
}
