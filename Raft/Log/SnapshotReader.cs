using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Reads a complete snapshot chunk by chunk. It continues to work if the snapshot is replaced. Can be used on any thread, but not
/// concurrently. Ranges of its data may be in parts: immutable files that snapshots share.
/// </summary>
public sealed class SnapshotReader : IDisposable
{
    private readonly IFile _file;
    private readonly string _name;
    private readonly SnapshotHeader _header;
    private readonly SnapshotChunks _own;
    private readonly PartTable _table;
    private PartStore? _store;
    private byte[]? _chunk;
    private byte[] _part = [];
    private ulong _partNumber;

    internal SnapshotReader(IFile file, string name, in SnapshotHeader header, PartStore? store)
    {
        Invariant.Check(store is not null || header.PartCount == 0);
        (_file, _name, _header, _store) = (file, name, header, store);
        _own = new SnapshotChunks(file, name, header, store);
        _table = _own.ReadTable();
        store?.Hold(_table.Parts);
    }

    /// <summary>The size of the data and their checksum.</summary>
    internal SnapshotReference Reference => new(_header.DataBytes, _header.DataChecksum);

    /// <summary>The data folder that contains the snapshot; null for a file elsewhere, such as a backup.</summary>
    internal IFileSystem? Folder { get; init; }

    internal PartTable Table => _table;

    /// <summary>The group whose state it is.</summary>
    public GroupId Group => _header.Group;

    /// <summary>The metadata of the snapshot.</summary>
    public SnapshotMetadata Metadata => _header.Metadata;

    /// <summary>
    /// The size in bytes of the snapshot as one self-contained file, with all data and checksums, which <see cref="SnapshotFile"/> can
    /// read.
    /// </summary>
    internal long FileBytes => SnapshotHeader.Bytes + Reference.Bytes + (SnapshotChunk.HeaderBytes * ChunkCount);

    private long ChunkCount => (Reference.Bytes + LogLimits.SnapshotChunkBytes - 1) / LogLimits.SnapshotChunkBytes;

    /// <summary>Reads the snapshot as if it were one self-contained file, with the data of its parts included.</summary>
    /// <returns>The number of bytes read. Less than requested only at the end.</returns>
    /// <exception cref="LogFormatException">The snapshot is damaged.</exception>
    internal int ReadFile(Span<byte> destination, long offset)
    {
        var total = (int)Math.Clamp(FileBytes - offset, 0, destination.Length);
        for (var done = 0; done < total; )
        {
            done += Copy(FileFrom(offset + done), destination[done..total]);
        }

        return total;
    }

    /// <summary>Reads the whole snapshot and compares the checksums.</summary>
    /// <param name="progress">Called with the number of bytes read so far.</param>
    /// <exception cref="LogFormatException">The snapshot is damaged or truncated.</exception>
    internal void Verify(Action<long>? progress = null)
    {
        var checksum = 0u;
        for (var at = 0L; at < Reference.Bytes; )
        {
            var chunk = ReadChunk(at);
            checksum = Crc32C.Append(checksum, chunk);
            at += chunk.Length;
            progress?.Invoke(at);
        }

        if (checksum != Reference.Checksum)
        {
            throw new LogFormatException($"snapshot {_name} does not match its checksum");
        }
    }

    /// <summary>Reads from <paramref name="offset"/> to the end of its chunk.</summary>
    /// <returns>The data. Valid until the next call. Empty at the end.</returns>
    /// <exception cref="LogFormatException">The chunk is damaged. A new snapshot must be created, or fetched from a peer.</exception>
    public ReadOnlySpan<byte> ReadChunk(long offset)
    {
        if (offset < 0 || offset >= Reference.Bytes)
        {
            return default;
        }

        var bytes = (int)Math.Min(LogLimits.SnapshotChunkBytes - (offset % LogLimits.SnapshotChunkBytes), Reference.Bytes - offset);
        var data = (_chunk ??= new byte[SnapshotChunk.Stride]).AsSpan(SnapshotChunk.HeaderBytes, bytes);
        Read(offset, data);
        return data;
    }

    /// <summary>Reads exactly as many bytes of the data as <paramref name="destination"/> has room for.</summary>
    /// <exception cref="LogFormatException">They are damaged.</exception>
    public void Read(long position, Span<byte> destination)
    {
        Invariant.Check(position >= 0 && position + destination.Length <= Reference.Bytes);
        for (var done = 0; done < destination.Length; )
        {
            var (part, at, bytes) = _table.Locate(position + done);
            var source = part is { } shared ? ReadPart(shared)[(int)at..] : _own.Read(at);
            done += Copy(source[..(int)Math.Min(bytes, source.Length)], destination[done..]);
        }
    }

    /// <inheritdoc cref="IStoredBytes.TryReadUnverified"/>
    internal bool TryReadUnverified(long position, Span<byte> destination)
    {
        Invariant.Check(position >= 0 && position + destination.Length <= Reference.Bytes);
        for (var done = 0; done < destination.Length; )
        {
            var (part, at, bytes) = _table.Locate(position + done);
            var piece = destination.Slice(done, (int)Math.Min(bytes, destination.Length - done));
            var read =
                part is not { } shared ? _own.ReadUnverified(at, piece)
                : _store!.TryReadUnverified(shared, at, piece) ? piece.Length
                : 0;
            if (read == 0)
            {
                return false;
            }

            done += read;
        }

        return true;
    }

    /// <summary>
    /// Verifies the next chunk of the snapshot's own file. The first call also verifies the header. Parts are not verified.
    /// </summary>
    /// <param name="position">The sum of the results of the earlier calls.</param>
    /// <returns>
    /// The number of verified bytes; 0 at the end. Also 0 once the snapshot is deleted, so that the caller stops and closes this reader,
    /// which would keep the disk space from being freed.
    /// </returns>
    /// <exception cref="LogFormatException">They are damaged.</exception>
    internal int VerifyOwn(long position)
    {
        if (position == 0)
        {
            _own.VerifyHeader();
        }

        var isDeleted = position > 0 && Folder?.IsLinked(_name, _file) == false;
        return position < _own.Bytes && !isDeleted ? _own.Read(position).Length : 0;
    }

    /// <inheritdoc cref="IStoredBytes.OpenPart"/>
    internal IStoredBytes? OpenPart(long position) => _table.Locate(position) is ({ } part, 0, _) ? _store!.Open(part) : null;

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        _store?.Release(_table.Parts);
        _store = null;
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        var bytes = Math.Min(source.Length, destination.Length);
        source[..bytes].CopyTo(destination);
        return bytes;
    }

    /// <summary>The bytes of the self-contained file, from an offset to the end of the header or chunk that contains it.</summary>
    private ReadOnlySpan<byte> FileFrom(long offset)
    {
        if (offset < SnapshotHeader.Bytes)
        {
            return (_header with { PartCount = 0, PartBytes = 0 }).Encode().AsSpan((int)offset);
        }

        var (chunk, skip) = Math.DivRem(offset - SnapshotHeader.Bytes, SnapshotChunk.Stride);
        var bytes = ReadChunk(chunk * LogLimits.SnapshotChunkBytes).Length;
        SnapshotChunk.Seal(_chunk, chunk, bytes);
        return _chunk.AsSpan((int)skip..(SnapshotChunk.HeaderBytes + bytes));
    }

    /// <summary>Reads and verifies a part of the <see cref="Table"/>. Valid until the next call.</summary>
    internal ReadOnlySpan<byte> ReadPart(PartReference part)
    {
        ObjectDisposedException.ThrowIf(_store is null, this);
        if (_partNumber != part.Number)
        {
            _part = _part.Length < part.Bytes ? LargeArrays.AllocateRounded(part.Bytes) : _part;
            _partNumber = 0;
            _store.Read(part, 0, _part.AsSpan(0, part.Bytes));
            _partNumber = part.Number;
        }

        return _part.AsSpan(0, part.Bytes);
    }
}
