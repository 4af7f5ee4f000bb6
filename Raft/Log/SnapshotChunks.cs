using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>Reads and verifies the chunks in a snapshot's own file. Not safe for concurrent use.</summary>
/// <param name="file">The file, which the caller closes.</param>
/// <param name="name">Its name in messages.</param>
/// <param name="header">Its header.</param>
/// <param name="store">Learns of damage; null if the file is in no store.</param>
internal sealed class SnapshotChunks(IFile file, string name, SnapshotHeader header, PartStore? store)
{
    private readonly long _tableAt = header.DataBytes - header.PartBytes;
    private readonly int _tableBytes = header.PartCount * PartTable.RowBytes;
    private byte[]? _buffer;

    /// <exception cref="LogFormatException">The table is damaged.</exception>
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
        var buffer = (_buffer ??= new byte[SnapshotChunk.Stride]).AsSpan(0, SnapshotChunk.HeaderBytes + expected);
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

    private LogFormatException Damage(string where)
    {
        var reason = $"snapshot {name} is damaged in {where}";
        store?.Report(reason);
        return new(reason);
    }
}
