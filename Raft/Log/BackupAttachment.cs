using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Encodes extra data, such as blobs, in the file format of a snapshot, so that the data can be the first section of a backup
/// (<see cref="SnapshotFile.Attachment"/>). "The file" below is that encoded form: a header, then the data in checksummed chunks. It is
/// computed range by range, and need not exist on a disk. Immutable.
/// </summary>
/// <param name="data">The size of the data, and their CRC-32C.</param>
internal sealed class BackupAttachment(SnapshotReference data)
{
    private const int ChunkBytes = LogLimits.SnapshotChunkBytes;

    /// <summary>The reserved group id that marks an attachment in a backup.</summary>
    public static GroupId Group => new(ulong.MaxValue);

    /// <summary>Bytes of the data with their header and checksums.</summary>
    public long FileBytes => SnapshotHeader.Bytes + data.Bytes + (SnapshotChunk.HeaderBytes * ((data.Bytes + ChunkBytes - 1) / ChunkBytes));

    /// <summary>The range of the data that <see cref="Frame"/> needs for a range of the file.</summary>
    public (long Start, int Bytes) DataFor(long offset, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, FileBytes - offset);
        if (count == 0 || offset + count <= SnapshotHeader.Bytes)
        {
            return default;
        }

        var start = ChunkAt(offset) * ChunkBytes;
        return (start, (int)(Math.Min(data.Bytes, (ChunkAt(offset + count - 1) + 1) * ChunkBytes) - start));
    }

    /// <summary>Encodes a range of the file into a buffer.</summary>
    /// <param name="offset">The start of the range.</param>
    /// <param name="source">The range of the data that <see cref="DataFor"/> returned.</param>
    /// <param name="destination">Receives the range, whose length is that of this buffer.</param>
    public void Frame(long offset, ReadOnlySpan<byte> source, Span<byte> destination)
    {
        if (offset < SnapshotHeader.Bytes)
        {
            var header = new SnapshotHeader(
                Group,
                new(LogIndex.Zero, Term.Zero, ConfState.Empty),
                data.Bytes,
                data.Checksum,
                IsComplete: true
            );
            offset += Copy(header.Encode().AsSpan((int)offset), ref destination);
        }

        var buffer = new byte[SnapshotChunk.Stride];
        while (!destination.IsEmpty)
        {
            var (chunk, bytes) = (ChunkAt(offset), Math.Min(source.Length, ChunkBytes));
            ArgumentOutOfRangeException.ThrowIfZero(bytes, nameof(source));
            source[..bytes].CopyTo(buffer.AsSpan(SnapshotChunk.HeaderBytes));
            source = source[bytes..];
            SnapshotChunk.Seal(buffer, chunk, bytes);
            offset += Copy(
                buffer.AsSpan((int)(offset - SnapshotChunk.OffsetOf(chunk))..(SnapshotChunk.HeaderBytes + bytes)),
                ref destination
            );
        }
    }

    private static long ChunkAt(long offset) => Math.Max(0, offset - SnapshotHeader.Bytes) / SnapshotChunk.Stride;

    private static int Copy(ReadOnlySpan<byte> source, ref Span<byte> destination)
    {
        var bytes = Math.Min(source.Length, destination.Length);
        source[..bytes].CopyTo(destination);
        destination = destination[bytes..];
        return bytes;
    }
}
