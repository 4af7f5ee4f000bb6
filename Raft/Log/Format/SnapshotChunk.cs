using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// A chunk of a snapshot's data in its file: checksum 4, length 4, data. The checksum starts from the chunk's number and covers everything
/// after it.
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

    /// <summary>
    /// Corrects a chunk whose checksum fails because of one bit. At this length, CRC-32C tells every single bit from all others and from
    /// all pairs. Random damage looks like one bit in about one of 8,000 cases, so the content needs a check of its own afterwards.
    /// </summary>
    /// <returns>The position of the corrected byte; null if the chunk is sound, or has more damage.</returns>
    public static int? CorrectBit(Span<byte> stored, long chunk)
    {
        const uint Polynomial = 0x82F63B78;
        var syndrome = BinaryPrimitives.ReadUInt32LittleEndian(stored) ^ Crc32C.Append((uint)chunk, stored[4..]);
        var found = uint.IsPow2(syndrome) ? (int)uint.TrailingZeroCount(syndrome) : -1;

        // The effect of a bit on the checksum is that of the next bit, after one more step of the division.
        var effect = Polynomial;
        for (var bit = (stored.Length * 8) - 1; bit >= 32 && found < 0 && syndrome != 0; bit--)
        {
            found = effect == syndrome ? bit : found;
            effect = (effect >> 1) ^ ((effect & 1) * Polynomial);
        }

        if (found < 0)
        {
            return null;
        }

        stored[found / 8] ^= (byte)(1 << (found % 8));
        return found / 8;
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
