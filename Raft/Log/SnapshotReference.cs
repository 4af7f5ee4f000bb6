using System.Buffers.Binary;

namespace Wetware.Raft.Log;

/// <summary>The content of <see cref="Snapshot.Data"/> for a stored snapshot: the size of its data and their checksum.</summary>
/// <param name="Bytes">Bytes of data.</param>
/// <param name="Checksum">CRC-32C of the data.</param>
internal readonly record struct SnapshotReference(long Bytes, uint Checksum)
{
    /// <summary>Encodes the reference as an 8-byte size and a 4-byte checksum, both little-endian.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var bytes = new byte[12];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), Checksum);
        return bytes;
    }

    /// <summary>Decodes the output of <see cref="Encode"/>. Returns false for other data.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out SnapshotReference reference)
    {
        reference = default;
        if (bytes.Length != 12 || BinaryPrimitives.ReadInt64LittleEndian(bytes) < 0)
        {
            return false;
        }

        reference = new(BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]));
        return true;
    }
}
