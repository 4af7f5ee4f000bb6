using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Reads and verifies the checksummed chunks in a snapshot's own file, as opposed to the shared data files (parts) that it refers to. Not
/// safe for concurrent use.
/// </summary>
/// <param name="file">The file, which the caller closes.</param>
/// <param name="name">Its name, for error messages.</param>
/// <param name="header">Its header.</param>
/// <param name="store">The store to which damage is reported; null if damage is only thrown, as for a backup.</param>
internal sealed class SnapshotChunks(IFile file, string name, SnapshotHeader header, PartStore? store)
{
    private readonly long _tableAt = header.DataBytes - header.PartBytes;
    private readonly int _tableBytes = header.PartCount * PartTable.RowBytes;
    private byte[]? _buffer;

    /// <summary>The bytes of all chunks, without their headers.</summary>
    public long Bytes => _tableAt + _tableBytes;

    /// <exception cref="LogFormatException">The list of parts, at the end of the file, is damaged.</exception>
    public PartTable ReadTable()
    {
        var rows = _tableBytes == 0 || _tableBytes < file.Length ? new byte[_tableBytes] : throw Damage("its list of parts");
        for (var done = 0; done < rows.Length; )
        {
            var more = Read(_tableAt + done);
            more.CopyTo(rows.AsSpan(done));
            done += more.Length;
        }

        var table = PartTable.Decode(rows, header.DataBytes);
        return table?.Bytes == header.PartBytes ? table : throw Damage("its list of parts");
    }

    /// <summary>Reads from a position to the end of its chunk. The bytes are valid until the next call.</summary>
    /// <exception cref="LogFormatException">The chunk is damaged.</exception>
    public ReadOnlySpan<byte> Read(long position)
    {
        Invariant.Check(position >= 0 && position < _tableAt + _tableBytes);
        var (chunk, skip) = Math.DivRem(position, LogLimits.SnapshotChunkBytes);
        var expected = (int)Math.Min(LogLimits.SnapshotChunkBytes, _tableAt + _tableBytes - (position - skip));
        var buffer = (_buffer ??= GC.AllocateUninitializedArray<byte>(SnapshotChunk.Stride)).AsSpan(
            0,
            SnapshotChunk.HeaderBytes + expected
        );
        try
        {
            buffer = buffer[..file.ReadAt(buffer, SnapshotChunk.OffsetOf(chunk))];
        }
        catch (IOException failure) when (NativeDisk.IsUnreadable(failure))
        {
            buffer = default;
        }

        return SnapshotChunk.TryOpen(buffer, chunk, out var data) && data.Length == expected
            ? data[(int)skip..]
            : throw Damage($"chunk {chunk}");
    }

    /// <summary>Reads from a position until the destination is full or the chunk ends. It does not verify the checksum.</summary>
    /// <returns>The number of bytes; 0 if the file is too short or the sector is unreadable.</returns>
    public int ReadUnverified(long position, Span<byte> destination)
    {
        var (chunk, skip) = Math.DivRem(position, LogLimits.SnapshotChunkBytes);
        try
        {
            var bytes = (int)Math.Min(destination.Length, LogLimits.SnapshotChunkBytes - skip);
            return file.ReadAt(destination[..bytes], SnapshotChunk.OffsetOf(chunk) + SnapshotChunk.HeaderBytes + skip);
        }
        catch (IOException failure) when (NativeDisk.IsUnreadable(failure))
        {
            return 0;
        }
    }

    /// <summary>Checks both copies of the header.</summary>
    /// <exception cref="LogFormatException">One is damaged.</exception>
    public void VerifyHeader()
    {
        var bytes = new byte[SnapshotHeader.Bytes];
        if (
            file.ReadAt(bytes, 0) != bytes.Length
            || !bytes.AsSpan(0, bytes.Length / 2).SequenceEqual(bytes.AsSpan(bytes.Length / 2))
            || !SnapshotHeader.TryRead(bytes, out _)
        )
        {
            throw Damage("its header");
        }
    }

    /// <summary>Repairs, in the file, each chunk in which a single bit has flipped. Returns whether any chunk was repaired.</summary>
    public bool CorrectBits()
    {
        var (buffer, isAny) = (new byte[SnapshotChunk.Stride], false);
        for (var chunk = 0L; chunk * LogLimits.SnapshotChunkBytes < Bytes; chunk++)
        {
            var expected = (int)Math.Min(LogLimits.SnapshotChunkBytes, Bytes - (chunk * LogLimits.SnapshotChunkBytes));
            var stored = buffer.AsSpan(0, SnapshotChunk.HeaderBytes + expected);
            if (file.ReadAt(stored, SnapshotChunk.OffsetOf(chunk)) == stored.Length && BitCorrection.Correct(stored, (uint)chunk) is { } at)
            {
                file.WriteDurably(stored.Slice(at, 1), SnapshotChunk.OffsetOf(chunk) + at);
                isAny = true;
            }
        }

        return isAny;
    }

    private LogFormatException Damage(string where)
    {
        var reason = $"snapshot {name} is damaged in {where}";
        store?.Report(name, reason);
        return new(reason);
    }
}
