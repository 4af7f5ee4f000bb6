using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// A chunk of a snapshot's data in its file: a 4-byte checksum, a 4-byte length, and the data. The checksum is seeded with the chunk's
/// number, and covers the length and the data.
/// </summary>
internal static class SnapshotChunk
{
    public const int HeaderBytes = 8;
    public const int Stride = HeaderBytes + LogLimits.SnapshotChunkBytes;

    public static long OffsetOf(long chunk) => SnapshotHeader.Bytes + (chunk * Stride);

    /// <summary>
    /// Writes the header of a chunk. The buffer contains room for the header, followed by <paramref name="length"/> bytes of data.
    /// </summary>
    public static void Seal(Span<byte> buffer, long chunk, int length)
    {
        BinaryPrimitives.WriteInt32LittleEndian(buffer[4..], length);
        BinaryPrimitives.WriteUInt32LittleEndian(buffer, Crc32C.Append((uint)chunk, buffer[4..(HeaderBytes + length)]));
    }

    /// <summary>Returns the data of a chunk if it is undamaged.</summary>
    public static bool TryOpen(ReadOnlySpan<byte> buffer, long chunk, out ReadOnlySpan<byte> data)
    {
        data = default;
        if (buffer.Length < HeaderBytes)
        {
            return false;
        }

        var length = BinaryPrimitives.ReadInt32LittleEndian(buffer[4..]);
        if (
            length < 0
            || length > buffer.Length - HeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(buffer) != Crc32C.Append((uint)chunk, buffer[4..(HeaderBytes + length)])
        )
        {
            return false;
        }

        data = buffer.Slice(HeaderBytes, length);
        return true;
    }
}
