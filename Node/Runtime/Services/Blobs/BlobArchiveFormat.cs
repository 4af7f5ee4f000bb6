using System.Buffers.Binary;
using Wetware.Core.Multiformats;
using Wetware.Raft.Log;

namespace Wetware.Host.Services.Blobs;

/// <summary>
/// The pinned blobs in a backup: for each blob, a record for each of its blocks, and then one that names its root. A record consists of the
/// id's length (1 byte), the block's length (4 bytes, little-endian; -1 for a root), the id, and the block.
/// </summary>
internal static class BlobArchiveFormat
{
    private const int HeadBytes = 1 + sizeof(int);
    private const int RootMark = -1;

    /// <param name="cid">The id of the block or the root.</param>
    /// <param name="block">The block; null for a root.</param>
    public static byte[] Encode(Cid cid, byte[]? block)
    {
        byte[] record = [(byte)cid.Span.Length, 0, 0, 0, 0, .. cid.Span, .. block ?? []];
        BinaryPrimitives.WriteInt32LittleEndian(record.AsSpan(1), block?.Length ?? RootMark);
        return record;
    }

    /// <summary>Reads and verifies all records. The block of a root's record is null.</summary>
    /// <exception cref="LogFormatException">A record is damaged.</exception>
    public static IEnumerable<(Cid Cid, byte[]? Block)> Read(SnapshotReader archive)
    {
        var at = 0L;
        while (at < archive.Reference.Bytes)
        {
            var head = Take(HeadBytes);
            var length = BinaryPrimitives.ReadInt32LittleEndian(head.AsSpan(1));
            var cid = Cid.TryFromBytes(Take(head[0]), out var id) ? id : throw Damaged();
            var block = length == RootMark ? null : Take(length);
            yield return block is null || cid.Identifies(block) ? (cid, block) : throw Damaged();
        }

        byte[] Take(int count)
        {
            if (count < 0 || count > Math.Min(Protocol.Blobs.Limits.BlockBytesMax, archive.Reference.Bytes - at))
            {
                throw Damaged();
            }

            var bytes = new byte[count];
            archive.Read(at, bytes);
            at += count;
            return bytes;
        }

        LogFormatException Damaged() => new($"the blobs of the backup are damaged before their byte {at}");
    }
}
