using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Stores a snapshot chunk by chunk, from this node or from another one. Complete chunks survive a crash or an interrupted transfer, and
/// the next writer of the same snapshot can continue after them. Can be used on any thread, but not concurrently.
/// </summary>
/// <remarks>
/// To continue, read <see cref="Bytes"/>, and write the data from there on. A caller that has not asked for that position cannot know it,
/// so its data replaces the stored chunks.
/// </remarks>
public sealed class SnapshotWriter : IDisposable
{
    private const int ChunksPerSync = 64;

    private readonly IFileSystem _files;
    private readonly GroupId _group;
    private readonly SnapshotMetadata _metadata;
    private readonly byte[] _buffer = new byte[SnapshotChunk.Stride];
    private readonly PartStore _store;
    private readonly PartTable _table = new();
    private IFile _file;
    private long _chunks;
    private long _newPartBytes;
    private int _filled;
    private bool _hasBegun;
    private bool _wasAsked;
    private volatile bool _isDone;

    internal SnapshotWriter(IFileSystem files, PartStore store, GroupId group, in SnapshotMetadata metadata, bool isPartial)
    {
        (_files, _store, _group, _metadata) = (files, store, group, metadata);
        var name = FileNames.PartialSnapshot(group, metadata.Index, metadata.Term);
        if (isPartial)
        {
            _file = files.Open(name);
            if (HasSameHeader())
            {
                FindEnd();
                return;
            }

            _file.Dispose();
        }

        _file = files.Create(name, 0);
        try
        {
            new SnapshotHeader(group, metadata, 0, 0, IsComplete: false).WriteTo(_file);
        }
        catch (DiskFullException)
        {
            // The new file is deleted. Otherwise, each attempt on a full disk would leave an empty one behind.
            _file.Dispose();
            if (!isPartial)
            {
                files.Delete(name);
            }

            throw;
        }
    }

    /// <summary>The number of stored bytes of data. A transfer continues from there.</summary>
    public long Bytes
    {
        get
        {
            _wasAsked = true;
            return (_chunks * LogLimits.SnapshotChunkBytes) + _filled + _table.Bytes;
        }
    }

    /// <summary>
    /// Whether the caller knows where the stored data ends, and has added nothing. It may close this writer, and continue with another.
    /// </summary>
    internal bool IsPositionKnown
    {
        get => _wasAsked && !_hasBegun;
        init => _wasAsked = value;
    }

    /// <summary>Whether this writer still has the file open: it has not been completed, discarded or disposed.</summary>
    internal bool IsOpen => !_isDone;

    /// <summary>About how many bytes it has written so far, to its file and to new parts. Any thread can read it.</summary>
    internal long WrittenBytes => (Volatile.Read(ref _chunks) * LogLimits.SnapshotChunkBytes) + Volatile.Read(ref _newPartBytes);

    internal IReadOnlyList<PartReference> Parts => _table.Parts;

    /// <summary>Whether the file has its final name.</summary>
    internal bool IsComplete { get; private set; }

    /// <summary>CRC-32C over all data so far.</summary>
    internal uint Checksum { get; private set; }

    /// <summary>Appends data.</summary>
    /// <exception cref="DiskFullException">There is no room. The data stored so far remains, and writing can continue later.</exception>
    public void Write(ReadOnlySpan<byte> data)
    {
        Begin();
        while (data.Length > 0)
        {
            if (_filled == LogLimits.SnapshotChunkBytes)
            {
                WriteChunk();
            }

            var take = Math.Min(data.Length, LogLimits.SnapshotChunkBytes - _filled);
            data[..take].CopyTo(_buffer.AsSpan(SnapshotChunk.HeaderBytes + _filled));
            Checksum = Crc32C.Append(Checksum, data[..take]);
            _filled += take;
            data = data[take..];
        }
    }

    /// <inheritdoc cref="IPartWriter.TryRefer"/>
    internal bool TryRefer(IStoredBytes part)
    {
        Begin();
        using var adopted = _store.TryAdopt(part);
        if (_store.Find(adopted ?? part) is not { } found)
        {
            return false;
        }

        _store.Hold([found]);
        _table.Add(Bytes, found);
        Checksum = Crc32C.Combine(Checksum, found.Checksum, found.Bytes);
        return true;
    }

    /// <inheritdoc cref="IPartWriter.WritePart"/>
    internal IStoredBytes WritePart(ReadOnlySpan<byte> bytes)
    {
        var part = _store.Write(bytes);
        _newPartBytes += bytes.Length;
        Invariant.Check(TryRefer(part));
        return part;
    }

    /// <summary>
    /// Completes the snapshot, and makes it durable under its final name in one step. It has no effect until <see cref="GroupLog.Install"/>
    /// or <see cref="GroupLog.Offer"/>.
    /// </summary>
    /// <returns>The snapshot. Its <see cref="Snapshot.Data"/> only refers to the file.</returns>
    public Snapshot Complete()
    {
        Begin();
        var header = new SnapshotHeader(_group, _metadata, Bytes, Checksum, IsComplete: true)
        {
            PartCount = _table.Parts.Count,
            PartBytes = _table.Bytes,
        };
        if (header.PartCount > 0)
        {
            Write(_table.Encode());
            // The file names of the parts (shared data files that the snapshot refers to) must be durable before the snapshot's name is.
            _files.SyncFolder();
        }

        if (_filled > 0)
        {
            WriteChunk();
        }

        _file.Sync();
        header.WriteTo(_file);
        _file.Sync();
        var name = FileNames.Snapshot(_group, _metadata.Index, _metadata.Term);
        _store.HoldFor(name, _table.Parts);
        _files.Rename(FileNames.PartialSnapshot(_group, _metadata.Index, _metadata.Term), name);
        _files.SyncFolder();
        IsComplete = true;
        Dispose();
        return new(_metadata, new SnapshotReference(header.DataBytes, header.DataChecksum).Encode());
    }

    /// <summary>
    /// Discards the data stored so far, because it differs from the sender's. The next writer of the same snapshot starts from the
    /// beginning.
    /// </summary>
    public void Discard()
    {
        Invariant.Check(!_isDone);
        _file.WriteAt(new byte[SnapshotHeader.Bytes], 0);
        Dispose();
    }

    /// <summary>Closes the file. An incomplete snapshot remains and can be continued.</summary>
    public void Dispose()
    {
        if (!_isDone)
        {
            _file.Dispose();
            _isDone = true;
            _store.Release(_table.Parts);
        }
    }

    /// <summary>Inserts parts between the bytes that were written, as if each had been referred to at its position.</summary>
    internal void Interleave(PartTable table)
    {
        Begin();
        Invariant.Check(_table.Parts.Count == 0);
        var (end, checksum) = (Bytes + table.Bytes, 0u);
        var stored = new byte[SnapshotChunk.Stride];
        for (var at = 0L; at < end; )
        {
            var (part, position, bytes) = table.Locate(at);
            if (part is null)
            {
                var (chunk, skip) = Math.DivRem(position, LogLimits.SnapshotChunkBytes);
                var isBuffered = chunk == _chunks;
                _ = isBuffered ? 0 : _file.ReadAt(stored, SnapshotChunk.OffsetOf(chunk));
                bytes = Math.Min(Math.Min(bytes, end - at), LogLimits.SnapshotChunkBytes - skip);
                checksum = Crc32C.Append(
                    checksum,
                    (isBuffered ? _buffer : stored).AsSpan(SnapshotChunk.HeaderBytes + (int)skip, (int)bytes)
                );
            }
            else
            {
                _store.Hold([part.Value]);
                _table.Add(at, part.Value);
                checksum = Crc32C.Combine(checksum, part.Value.Checksum, bytes);
            }

            at += bytes;
        }

        Checksum = checksum;
    }

    /// <summary>Called before data is added. At the first call, it drops the chunks of an earlier writer, unless the caller knows of them.</summary>
    private void Begin()
    {
        Invariant.Check(!_isDone);
        if (!_hasBegun && !_wasAsked && _chunks > 0)
        {
            _file.Dispose();
            _file = _files.Create(FileNames.PartialSnapshot(_group, _metadata.Index, _metadata.Term), 0);
            new SnapshotHeader(_group, _metadata, 0, 0, IsComplete: false).WriteTo(_file);
            _chunks = 0;
            Checksum = Crc32C.Empty;
        }

        _hasBegun = true;
    }

    private void WriteChunk()
    {
        SnapshotChunk.Seal(_buffer, _chunks, _filled);
        _file.WriteThrottled(_buffer.AsSpan(0, SnapshotChunk.HeaderBytes + _filled), SnapshotChunk.OffsetOf(_chunks));
        _chunks++;
        _filled = 0;
        if (_chunks % ChunksPerSync == 0)
        {
            // Syncing every few chunks keeps the log's own syncs from waiting behind one large flush.
            _file.Sync();
        }
    }

    private bool HasSameHeader()
    {
        var bytes = new byte[SnapshotHeader.Bytes];
        return _file.ReadAt(bytes, 0) == bytes.Length
            && SnapshotHeader.TryRead(bytes, out var found)
            && found.Group == _group
            && found.Metadata.Index == _metadata.Index
            && found.Metadata.Term == _metadata.Term
            && found.Metadata.ConfState.IsEquivalentTo(_metadata.ConfState);
    }

    private void FindEnd()
    {
        while (true)
        {
            var read = _file.ReadAt(_buffer, SnapshotChunk.OffsetOf(_chunks));
            if (!SnapshotChunk.TryOpen(_buffer.AsSpan(0, read), _chunks, out var data) || data.Length < LogLimits.SnapshotChunkBytes)
            {
                return;
            }

            // Each chunk that is kept is written again. After a failed sync, a file may show bytes that are not on disk, and that no later
            // sync would write.
            Checksum = Crc32C.Append(Checksum, data);
            _file.WriteAt(_buffer, SnapshotChunk.OffsetOf(_chunks));
            _chunks++;
        }
    }
}
