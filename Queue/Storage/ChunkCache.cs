using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// A write-back cache of chunks of payloads, which writes in the background. Beyond the configured size, it evicts the least recently used
/// chunks to files. If a file cannot be written, its chunk stays in memory, and the write is retried later. Invariant: a chunk is in the
/// LRU list if and only if it is in memory.
/// </summary>
internal sealed class ChunkCache(PayloadOptions options) : IDisposable
{
    private readonly PageCache<Chunk> _pages = new(options.ChunkBytes);
    private readonly List<Chunk> _writing = [];
    private readonly Stack<List<LogExtent>> _spareExtents = new();
    private long _writingBytes;
    private long _lastWrite;
    private long _bytesSinceRead;
    private bool _isFailing;

    /// <summary>The files; null if everything stays in memory.</summary>
    public IPayloadFiles? Files { get; } = options.Open?.Invoke();

    /// <summary>The snapshot from which the state was loaded; null if no chunk is stored in it.</summary>
    public IStoredBytes? Snapshot { get; set; }

    /// <summary>Bytes of memory that the chunks take.</summary>
    public long BytesHeld => _pages.Bytes;

    /// <summary>The memory limit in bytes, above which chunks are evicted.</summary>
    public long BytesMax { get; set; } = options.CacheBytes;

    /// <summary>Whether writes fail, and more chunks lack a file than background writes explain. A snapshot writes those too.</summary>
    public bool IsBackedUp => _isFailing && InMemory().Where(static chunk => !chunk.IsStored).Skip(Limits.EarlyWritesMax).Any();

    /// <summary>The bytes of the chunks that are only in memory.</summary>
    public long UnstoredBytes
    {
        get
        {
            var bytes = 0L;
            for (var chunk = _pages.Oldest; chunk is not null; chunk = _pages.After(chunk.LruHandle))
            {
                bytes += chunk.IsStored ? 0 : chunk.Used;
            }

            return bytes;
        }
    }

    /// <inheritdoc cref="PayloadOptions.Damaged"/>
    public Action? Damaged => options.Damaged;

    /// <summary>
    /// The size to which the cache shrinks: its maximum, or as little as an eighth of that while nobody reads, as on followers. More memory
    /// would save no disk read then: consumers start with the oldest chunks, which a growing backlog evicts anyway.
    /// </summary>
    private long BytesWanted => _bytesSinceRead > UnreadBytesMax ? UnreadBytesMax : BytesMax;

    /// <summary>
    /// The size of the cache while nobody reads. It leaves room for the chunks that are being written, and for a state so small that its
    /// chunks get no files.
    /// </summary>
    private long UnreadBytesMax => Math.Min(BytesMax / 2, Math.Max(BytesMax / 8, options.CopiedBytesMax));

    private bool CanWriteEarly =>
        Files is not null
        && _writing.Count < (_isFailing ? 1 : Limits.EarlyWritesMax)
        && _writingBytes < Limits.EarlyWritesMax * options.ChunkBytes;

    public void Dispose()
    {
        Files?.Dispose();
        Snapshot?.Dispose();
        Snapshot = null;
    }

    /// <summary>The chunks that are in memory.</summary>
    public IEnumerable<Chunk> InMemory()
    {
        for (var chunk = _pages.Oldest; chunk is not null; chunk = _pages.After(chunk.LruHandle))
        {
            yield return chunk;
        }
    }

    /// <summary>Gives an unused chunk memory of its own.</summary>
    public void Begin(Chunk chunk, int bytes, Chunk? filling)
    {
        Invariant.Check(chunk is { Bytes: null, IsStored: false, Used: 0, Live: 0 });
        Hold(chunk, _pages.Rent(bytes));
        _bytesSinceRead += chunk.Bytes!.Length;
        Shrink(chunk, filling);
    }

    /// <summary>Writes full chunks before their memory is needed, so that a snapshot finds most of them in files.</summary>
    public void WriteEarly(Chunk begun, Chunk? filling)
    {
        for (var chunk = _pages.Oldest; chunk is not null && CanWriteEarly; chunk = _pages.After(chunk.LruHandle))
        {
            if (chunk is { IsStored: false, IsWriting: false, IsShared: false, Live: > 0 } && chunk != begun && chunk != filling)
            {
                BeginWriting(chunk);
            }
        }
    }

    /// <summary>The bytes of the unused buffers that are kept for the next chunks.</summary>
    public long SpareBytes => _pages.SpareBytes;

    /// <summary>Releases unused buffers, and evicts chunks if this Raft group's share of the node's memory has shrunk.</summary>
    public void Trim(Chunk? filling)
    {
        BytesMax = Math.Min(BytesMax, options.CacheBytes);
        Shrink(filling, null);
        _pages.Trim();
        _spareExtents.Clear();
    }

    /// <summary>Notes that the write-ahead log has a copy of the payload that was just added to a chunk.</summary>
    public void NoteLogged(Chunk chunk, in LogExtent extent) =>
        (chunk.Logged ??= _spareExtents.TryPop(out var spare) ? spare : []).Add(extent);

    public void NoteWrite(Chunk chunk) => _pages.Touch(chunk.LruHandle);

    public void NoteRead(Chunk chunk)
    {
        _pages.Touch(chunk.LruHandle);
        _bytesSinceRead = 0;
    }

    /// <summary>Reads a chunk from the disk.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="filling">The chunk that is being filled, which stays in memory.</param>
    /// <exception cref="IOException">It cannot be read.</exception>
    public void Load(Chunk chunk, Chunk? filling)
    {
        Invariant.Check(chunk is { Bytes: null, IsStored: true });
        var bytes = _pages.Rent(chunk.Used);
        try
        {
            Read(chunk, 0, bytes.AsMemory(0, chunk.Used), ReadKind.Chunk);
        }
        catch (ColdReadException)
        {
            _pages.Return(bytes);
            throw;
        }

        Hold(chunk, bytes);
        if (chunk.Next is { Bytes: null, File: { } next })
        {
            Files?.Expect(next);
        }

        Shrink(chunk, filling);
    }

    /// <summary>Reads a range of a stored chunk from the disk.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public void Read(Chunk chunk, int start, Memory<byte> destination, ReadKind kind)
    {
        Invariant.Check(start + destination.Length <= chunk.Used);
        if (chunk.File is null || !TryReadNow(chunk.File, start, destination.Span, kind))
        {
            var (source, position) = SourceOf(chunk);
            Read(source, position + start, destination);
        }
    }

    /// <summary>Prefetches a range for the next command. Returns whether it can be read without a wait.</summary>
    public bool Prefetch(Chunk chunk, int start, int length, ReadKind kind) =>
        chunk.Bytes is not null
        || (chunk is { File: { } file, IsDamaged: false } && options.Prefetched?.Request(file, start, length, kind) == true);

    /// <summary>
    /// Reads a range of a stored chunk whose file is damaged. It skips the file's checksum, and returns whether the file has that range.
    /// </summary>
    /// <exception cref="IOException">The disk fails in another way than by damage.</exception>
    public bool TryReadUnverified(Chunk chunk, int start, Memory<byte> destination)
    {
        Invariant.Check(start + destination.Length <= chunk.Used);
        var (source, position) = SourceOf(chunk);
        using var remains = new UnverifiedBytes(source);
        Read(remains, position + start, destination);
        return remains.IsPresent;
    }

    /// <summary>Where a stored chunk is.</summary>
    public (IStoredBytes Source, long Position) SourceOf(Chunk chunk)
    {
        Invariant.Check(chunk.IsStored);
        return chunk.File is null ? (Snapshot!, chunk.SnapshotPlace) : (chunk.File, 0);
    }

    /// <summary>Releases the memory and the file of a chunk.</summary>
    public void Forget(Chunk chunk)
    {
        chunk.File?.Dispose();
        if (chunk.Bytes is not null)
        {
            Evict(chunk);
        }

        if (chunk.IsWriting)
        {
            EndWriting(chunk);
        }

        (chunk.File, chunk.SnapshotPlace, chunk.Used, chunk.Next) = (null, -1, 0, null);
        (chunk.IsDamaged, chunk.IsSuspect, chunk.IsSearched) = (false, false, false);
    }

    /// <summary>Attaches the files of completed background writes to their chunks.</summary>
    public void EndWrites()
    {
        while (Files is not null && Files.TryEnd(out var write, out var file))
        {
            _isFailing = file is null;
            // The chunk may have been freed in the meantime, or have got a file from a snapshot.
            var chunk = FindWriting(write);
            if (chunk is not null)
            {
                EndWriting(chunk);
                chunk.File ??= file;
                ForgetLogged(chunk);
            }

            if (chunk?.File != file)
            {
                file?.Dispose();
            }
        }
    }

    private bool TryReadNow(IStoredBytes file, int start, Span<byte> destination, ReadKind kind) =>
        options.Queries?.TryRead(file, start, destination) == true || options.Prefetched?.TryRead(file, start, destination, kind) == true;

    private void Read(IStoredBytes source, long position, Memory<byte> destination)
    {
        if (Files is null)
        {
            source.Read(position, destination.Span);
        }
        else
        {
            Files.Read(source, position, destination);
        }
    }

    private void Hold(Chunk chunk, byte[] bytes)
    {
        chunk.Bytes = bytes;
        _pages.Add(ref chunk.LruHandle, chunk, bytes.Length);
    }

    private void ForgetLogged(Chunk chunk)
    {
        if (chunk is { Logged: { } logged, IsWriting: false } && _spareExtents.Count < Limits.EarlyWritesMax)
        {
            logged.Clear();
            _spareExtents.Push(logged);
        }

        chunk.Logged = null;
    }

    private void Evict(Chunk chunk)
    {
        ForgetLogged(chunk);
        if (!chunk.IsWriting && !chunk.IsShared)
        {
            _pages.Return(chunk.Bytes!, options.Sharers());
        }

        chunk.Bytes = null;
        _pages.Remove(ref chunk.LruHandle);
    }

    private void BeginWriting(Chunk chunk)
    {
        Invariant.Check(chunk is { IsStored: false, IsWriting: false, Used: > 0 });
        chunk.Write = ++_lastWrite;
        _writing.Add(chunk);
        _writingBytes += chunk.Used;
        if (chunk.Logged is { } logged)
        {
            Files!.Write(chunk.Write, chunk.Bytes.AsMemory(0, chunk.Used), logged);
        }
        else
        {
            Files!.Write(chunk.Write, chunk.Bytes.AsMemory(0, chunk.Used));
        }
    }

    private void EndWriting(Chunk chunk)
    {
        chunk.Write = 0;
        _writingBytes -= chunk.Used;
        Invariant.Check(_writing.Remove(chunk) && _writingBytes >= 0);
    }

    /// <summary>Removes chunks from memory until the rest fits. Those without a file are written first, and removed later.</summary>
    private void Shrink(Chunk? kept, Chunk? alsoKept)
    {
        EndWrites();
        // While writes fail, as on a full disk, try only one write for each new chunk.
        var writesMax =
            Files is null ? 0
            : _isFailing ? 1
            : int.MaxValue;
        while (BytesHeld - _writingBytes > BytesWanted && FindVictim(kept, alsoKept) is { } victim)
        {
            if (victim.IsStored)
            {
                Evict(victim);
            }
            else if (writesMax-- == 0)
            {
                return;
            }
            else
            {
                BeginWriting(victim);
            }
        }
    }

    private Chunk? FindWriting(long write)
    {
        foreach (var chunk in _writing)
        {
            if (chunk.Write == write)
            {
                return chunk;
            }
        }

        return null;
    }

    private Chunk? FindVictim(Chunk? kept, Chunk? alsoKept)
    {
        for (var chunk = _pages.Oldest; chunk is not null; chunk = _pages.After(chunk.LruHandle))
        {
            // Without payload files, a chunk that is not on disk can never be evicted. Skip it, so that the chunks after it still can be.
            var canLeave = !chunk.IsWriting && (Files is not null || chunk.IsStored);
            if (canLeave && chunk != kept && chunk != alsoKept)
            {
                return chunk;
            }
        }

        return null;
    }
}
