using Wetware.Core;
using Wetware.Queue.Repair;

namespace Wetware.Queue.Storage;

/// <summary>
/// The payloads of all messages and the large values of keys, in chunks that are filled one after another. So messages that are consumed in
/// order free whole chunks. The place of a payload is not replicated state. Invariant: a chunk without live records is reused at once,
/// unless a frozen copy can read it.
/// </summary>
internal sealed class PayloadStore(PayloadOptions options) : IDisposable
{
    /// <summary>
    /// The maximum number of records in the list of known damage. Reads of further damaged records still fail, and those records are listed
    /// once there is room.
    /// </summary>
    private const int DamagedMax = 64 << 10;

    private readonly Dictionary<(int Chunk, int Start), DamagedRecord> _damaged = [];
    private readonly ChunkCache _cache = new(options);
    private readonly ChunkTable _chunks = new();
    private readonly List<Chunk> _retired = [];
    private Chunk? _filling;
    private Chunk? _attached;
    private int _snapshotChunks;
    private FrozenPayloads? _frozen;
    private byte[] _alone = [];
    private bool _isDisposed;

    /// <summary>The bytes of all payloads.</summary>
    public long BytesUsed { get; private set; }

    /// <summary>The part of <see cref="BytesUsed"/> that is read with <see cref="ReadAlone"/>, and so needs little cache.</summary>
    public long BlockBytes { get; set; }

    /// <summary>The bytes of all records, also of freed ones whose chunk is still needed.</summary>
    private long _recordBytes;

    /// <summary>The bytes of all live records: the payloads with their record headers and padding.</summary>
    public long BytesStored { get; private set; }

    /// <summary>The bytes of the freed records whose chunks are still needed.</summary>
    public long GarbageBytes => _recordBytes - BytesStored;

    /// <summary>Above this much garbage, the disk needs its room, so chunks that are mostly live are compacted too.</summary>
    public long GarbageBytesMax { get; set; } = long.MaxValue;

    /// <inheritdoc cref="DiskUse.CopiedBytes"/>
    public long CopiedBytes { get; private set; }

    /// <summary>How much more compaction may copy. The last snapshot keeps the originals, so each copy takes room until the next one.</summary>
    public long CopyBytesLeft { get; set; } = long.MaxValue;

    /// <inheritdoc cref="DiskUse.UnwrittenBytes"/>
    public long UnwrittenBytes =>
        _cache.UnstoredBytes + (_snapshotChunks == 0 ? 0 : _chunks.All.Sum(static chunk => chunk.SnapshotPlace < 0 ? 0L : chunk.Used));

    /// <summary>Bytes of memory that the payloads take.</summary>
    public long BytesHeld => _cache.BytesHeld;

    /// <inheritdoc cref="ChunkCache.SpareBytes"/>
    public long SpareBytes => _cache.SpareBytes;

    /// <summary>Whether snapshots refer to the files of the chunks, instead of copying each payload.</summary>
    public bool IsLarge => BytesStored > options.CopiedBytesMax;

    /// <summary>All chunks, also unused ones.</summary>
    public ChunkTable Chunks => _chunks;

    /// <summary>The records that are known to be damaged. Invariant: none of them is freed.</summary>
    public IReadOnlyCollection<DamagedRecord> Damaged => _damaged.Values;

    /// <summary>Whether <see cref="Damaged"/> has reached its maximum length.</summary>
    public bool IsDamagedFull => _damaged.Count >= DamagedMax;

    /// <summary>
    /// The command that is being applied. Its payloads are in the write-ahead log already, so a chunk's file can refer to them there.
    /// </summary>
    public CommittedCommand Applying { get; set; }

    private bool IsFrozen => _frozen is not null;

    /// <summary>Releases the files, as soon as no frozen copy needs them.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        if (!IsFrozen)
        {
            _chunks.All.ToList().ForEach(static chunk => chunk.File?.Dispose());
            _cache.Dispose();
        }
    }

    /// <inheritdoc cref="ChunkCache.EndWrites"/>
    public void EndWrites() => _cache.EndWrites();

    /// <inheritdoc cref="ChunkCache.Trim"/>
    public void Trim()
    {
        if (_filling is { Live: 0 } empty && !IsFrozen)
        {
            _filling = null;
            Retire(empty);
        }

        _cache.Trim(_filling);
    }

    /// <summary>Makes a snapshot available to <see cref="AddStored"/>. Its payloads stay on the disk until they are used.</summary>
    /// <param name="snapshot">Disposed of when none of its payloads is left, or with this store.</param>
    public void Attach(IStoredBytes snapshot) => _cache.Snapshot = snapshot;

    /// <summary>Adds a whole chunk of the attached snapshot. Its records count as freed until <see cref="Claim"/>.</summary>
    public Chunk AddChunk(long position, int bytes, uint label)
    {
        Invariant.Check(bytes > 0 && _attached is null);
        var chunk = _chunks.Take(label);
        (chunk.File, chunk.Used) = (_cache.Snapshot!.OpenPart(position), bytes);
        chunk.IsUnread = true;
        _recordBytes += bytes;
        if (chunk.File is null)
        {
            chunk.SnapshotPlace = position;
            _snapshotChunks++;
        }

        return chunk;
    }

    /// <summary>
    /// Counts records of a chunk from <see cref="AddChunk"/> as in use. <c>recordBytes</c> includes record headers and padding.
    /// </summary>
    public void Claim(Chunk chunk, int recordBytes, int payloadBytes)
    {
        Invariant.Check(payloadBytes < recordBytes && chunk.Live + recordBytes <= chunk.Used);
        Count(chunk, recordBytes, payloadBytes);
    }

    /// <summary>Adds a payload whose record is in the attached snapshot, after the records that were added before.</summary>
    /// <param name="position">The position of its record in the snapshot.</param>
    /// <param name="length">Bytes of the payload.</param>
    /// <param name="hasHeaders">Whether the payload starts with the headers of its message.</param>
    public PayloadLocation AddStored(long position, int length, bool hasHeaders)
    {
        if (length == 0)
        {
            return default;
        }

        var bytes = PayloadRecord.Bytes(length);
        if (_attached is null || _attached.Used + bytes > options.ChunkBytes)
        {
            var before = _attached;
            _attached = _chunks.Take();
            _attached.SnapshotPlace = position;
            _attached.IsUnread = true;
            _snapshotChunks++;
            before?.Next = _attached;
        }

        Invariant.Check(position == _attached.SnapshotPlace + _attached.Used);
        var place = new PayloadLocation(_attached.Number, _attached.Used, length, hasHeaders);
        _attached.Used += bytes;
        _recordBytes += bytes;
        Count(_attached, bytes, length);
        return place;
    }

    /// <summary>Disposes of the attached snapshot if no payload is in it.</summary>
    public void DetachUnused()
    {
        if (_snapshotChunks == 0)
        {
            _cache.Snapshot?.Dispose();
            _cache.Snapshot = null;
        }
    }

    /// <summary>Stores a copy of a payload until <see cref="Free"/>.</summary>
    public PayloadLocation Add(int queue, ulong offset, ReadOnlySpan<byte> payload, bool hasHeaders)
    {
        if (payload.IsEmpty)
        {
            return default;
        }

        var bytes = PayloadRecord.Bytes(payload.Length);
        var fits = _filling is not null && _filling.Used + bytes <= options.ChunkBytes && !IsBoundary(queue, offset, bytes);
        var chunk = fits ? _filling! : BeginChunk(bytes);
        var place = new PayloadLocation(chunk.Number, chunk.Used, payload.Length, hasHeaders);
        PayloadRecord.Write(chunk.Bytes.AsSpan(chunk.Used, bytes), queue, offset, payload);
        chunk.Used += bytes;
        _recordBytes += bytes;
        Count(chunk, bytes, payload.Length);
        _cache.NoteWrite(chunk);

        // If the payload lies inside the command, the write-ahead log has it already, and the chunk's file need not store it again. For a
        // command at byte 4,144 of segment 3 with a payload at its byte 100, the chunk notes "segment 3, byte 4,244". Values of keys and
        // blocks are always copied: they are read one by one, and each read would have to go through the chunk's map of references into the
        // log.
        if (
            queue > 0
            && Applying.Position.IsKnown
            && payload.Length >= options.LoggedPayloadBytesMin
            && Applying.Bytes.Span.Overlaps(payload, out var at)
        )
        {
            _cache.NoteLogged(chunk, new(place.Start + PayloadRecord.HeaderBytes, payload.Length, Applying.Position.Plus(at)));
        }

        return place;
    }

    /// <summary>Marks the payload that was just added as lost: its bytes are known to be wrong, so reads of it fail.</summary>
    public void MarkLost(PayloadLocation place)
    {
        var chunk = _chunks[place.Chunk];
        Invariant.Check(chunk is { IsStored: false, IsWriting: false } && place.Start + PayloadRecord.Bytes(place.Length) == chunk.Used);
        var (queue, offset, _) = PayloadRecord.ReadHeader(chunk.Bytes.AsSpan(place.Start));
        PayloadRecord.MarkLost(chunk.Bytes.AsSpan(place.Start), place.Length);
        Note(new(queue, offset, place, PayloadHealth.Lost));
    }

    /// <summary>A payload. Valid until the next call of any method.</summary>
    /// <exception cref="DamagedRecordException">It is damaged.</exception>
    /// <exception cref="IOException">The disk fails in another way than by damage.</exception>
    public ReadOnlySpan<byte> Read(scoped in Message message, int queue, ulong offset) =>
        Inspect(message, queue, offset, out var payload) is not PayloadHealth.Sound and var health
            ? throw new DamagedRecordException(new(queue, offset, message.Payload, health))
            : payload;

    /// <summary>
    /// Reads a payload and returns its health. If it is damaged, the span has the same length but holds the damaged bytes, or zeros if they
    /// are missing. The span is valid until the next call of any method.
    /// </summary>
    /// <exception cref="IOException">The disk fails in another way than by damage.</exception>
    public PayloadHealth Inspect(scoped in Message message, int queue, ulong offset, out ReadOnlySpan<byte> payload)
    {
        var place = message.Payload;
        if (place.Length == 0)
        {
            payload = [];
            return PayloadHealth.Sound;
        }

        var chunk = _chunks[place.Chunk];
        if (!TryLoad(chunk))
        {
            return InspectRemains(message, queue, offset, out payload);
        }

        _cache.NoteRead(chunk);
        var record = chunk.Bytes.AsSpan(place.Start, PayloadRecord.Bytes(place.Length));
        payload = record.Slice(PayloadRecord.HeaderBytes, place.Length);
        return PayloadRecord.IsLost(record, place.Length) ? Note(new(queue, offset, place, PayloadHealth.Lost))
            : !chunk.IsStored || PayloadRecord.IsSound(record, queue, offset, message) ? PayloadHealth.Sound
            : Note(new(queue, offset, place, PayloadHealth.Damaged));
    }

    /// <summary>Like <see cref="Read"/>, for a payload whose neighbours are not needed soon. Its chunk stays on the disk.</summary>
    public ReadOnlySpan<byte> ReadAlone(scoped in Message message, int queue, ulong offset)
    {
        var (chunk, length) = (_chunks[message.Payload.Chunk], message.Payload.Length);
        try
        {
            if (chunk is { Bytes: null, IsDamaged: false })
            {
                var record = TakeAlone(length);
                _cache.Read(chunk, message.Payload.Start, record.AsMemory(0, PayloadRecord.Bytes(length)), ReadKind.Block);
                _alone = record;
                if (PayloadRecord.IsSound(record.AsSpan(0, PayloadRecord.Bytes(length)), queue, offset, message))
                {
                    return record.AsSpan(PayloadRecord.HeaderBytes, length);
                }
            }
        }
        catch (IOException failure)
        {
            NoteFailedRead(chunk, failure);
        }

        // This also handles a damaged record: reading the whole chunk makes its file check its checksum and report the damage.
        return Read(message, queue, offset);
    }

    /// <summary>Prefetches what <see cref="Read"/> needs.</summary>
    public void Prefetch(PayloadLocation place) => _cache.Prefetch(_chunks[place.Chunk], 0, _chunks[place.Chunk].Used, ReadKind.Chunk);

    /// <summary>Prefetches what <see cref="ReadAlone"/> needs. Returns whether it is in memory already.</summary>
    public bool PrefetchAlone(PayloadLocation place) =>
        _cache.Prefetch(_chunks[place.Chunk], place.Start, PayloadRecord.Bytes(place.Length), ReadKind.Block);

    /// <summary>Prefetches the chunk that <see cref="FindSparse"/> will find soon, and returns it if it is in memory.</summary>
    public Chunk? PrefetchSparse() =>
        FindSparse(Limits.SparseChunks * 3 / 4) is { } chunk && _cache.Prefetch(chunk, 0, chunk.Used, ReadKind.Chunk) ? chunk : null;

    /// <summary>Brings a chunk into memory. Returns false if its file is damaged, or cannot be read now.</summary>
    public bool TryLoad(Chunk chunk)
    {
        try
        {
            if (chunk is { Bytes: null, IsDamaged: false })
            {
                _cache.Load(chunk, _filling);
            }
        }
        catch (IOException failure)
        {
            NoteFailedRead(chunk, failure);
        }

        return chunk.Bytes is not null;
    }

    /// <summary>Marks a chunk as damaged, unless the failure of its read says nothing about its bytes.</summary>
    public void NoteFailedRead(Chunk chunk, IOException failure)
    {
        if (!UncheckedReadException.HasCaused(failure))
        {
            Suspect(chunk, isDamaged: true);
        }
    }

    /// <summary>Lets the next <see cref="DamageSearch"/> look at a chunk.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="isDamaged">Whether its file has failed a read. Otherwise, it has records that are marked as lost.</param>
    public void Suspect(Chunk chunk, bool isDamaged)
    {
        if (isDamaged ? chunk.MarkDamaged() : !Interlocked.Exchange(ref chunk.IsSuspect, true))
        {
            options.Damaged?.Invoke();
        }
    }

    /// <inheritdoc cref="ChunkCache.SourceOf"/>
    public (IStoredBytes Source, long Position) SourceOf(Chunk chunk) => _cache.SourceOf(chunk);

    /// <summary>
    /// Finds a chunk to compact. The last few chunks that keep an old snapshot on the disk come first. Otherwise, once a third of all
    /// record bytes is freed, it is the chunk with the most freed bytes. Null if there is none, while a frozen copy exists, and
    /// while the disk has no room for the copy.
    /// </summary>
    public Chunk? FindSparse(int slackChunks = Limits.SparseChunks)
    {
        var areFewLeft = _snapshotChunks > 0 && (!IsLarge || _snapshotChunks <= Limits.SparseChunks);
        if (
            !IsFrozen
            && areFewLeft
            && _chunks.All.FirstOrDefault(static chunk => chunk is { SnapshotPlace: >= 0, IsDamaged: false }) is { } left
        )
        {
            return left;
        }

        var isUrgent = GarbageBytes > GarbageBytesMax;
        var isDue = isUrgent || GarbageBytes > (BytesStored / 2) + (slackChunks * (long)options.ChunkBytes);
        if (IsFrozen || !isDue || (IsLarge && (CopyBytesLeft <= 0 || _cache.IsBackedUp)))
        {
            return null;
        }

        if (isUrgent)
        {
            return FindOldestWithGarbage();
        }

        Chunk? sparsest = null;
        foreach (var chunk in _chunks.Items)
        {
            if (
                chunk != _filling
                && chunk is { Live: > 0, IsDamaged: false }
                && chunk.Used - chunk.Live > ((sparsest?.Used - sparsest?.Live) ?? 0)
            )
            {
                sparsest = chunk;
            }
        }

        return sparsest;
    }

    /// <summary>Called when compaction or a move of a message copies bytes, whose originals the last snapshot may hold.</summary>
    public void CountCopy(int bytes)
    {
        if (IsLarge)
        {
            CopiedBytes += bytes;
            CopyBytesLeft -= bytes;
        }
    }

    /// <summary>Reads a record's header, and returns the queue and offset of its message and the size of the whole record.</summary>
    /// <exception cref="IOException">It cannot be read, or is damaged.</exception>
    public (int Queue, ulong Offset, int Bytes) ReadHeader(Chunk chunk, int start)
    {
        if (chunk.Bytes is null)
        {
            _cache.Load(chunk, _filling);
        }

        var (queue, offset, length) =
            start + PayloadRecord.HeaderBytes < chunk.Used ? PayloadRecord.ReadHeader(chunk.Bytes.AsSpan(start)) : default;
        return length is > 0 and <= Protocol.Queues.QueueLimits.StoredBytesMax
            ? (queue, offset, PayloadRecord.Bytes(length))
            : throw new IOException("a file with queued messages is damaged");
    }

    public void Free(PayloadLocation place)
    {
        if (place.Length == 0)
        {
            return;
        }

        if (_damaged.Count > 0)
        {
            _damaged.Remove((place.Chunk, place.Start));
        }

        var chunk = _chunks[place.Chunk];
        Count(chunk, -PayloadRecord.Bytes(place.Length), -place.Length);
        if (chunk.Live == 0)
        {
            Retire(chunk);
        }
    }

    /// <summary>
    /// Returns a copy of the current payloads that another thread can read until <see cref="Release"/>. There can be one copy at a time.
    /// </summary>
    public FrozenPayloads Freeze()
    {
        Invariant.Check(!IsFrozen);
        _cache.EndWrites();
        return _frozen = _chunks.Freeze(_filling, _cache, IsLarge);
    }

    /// <summary>Ends the use of the frozen copy.</summary>
    public void Release()
    {
        Invariant.Check(_frozen is not null);
        foreach (var (number, file) in _frozen.Written)
        {
            var chunk = _chunks[number];
            Invariant.Check(chunk != _filling && chunk.Used == file.Length);
            chunk.File?.Dispose();
            _snapshotChunks -= chunk.SnapshotPlace < 0 ? 0 : 1;
            (chunk.File, chunk.SnapshotPlace) = (file, -1);
        }

        _frozen.Release();
        _frozen = null;
        DetachUnused();
        if (_isDisposed)
        {
            Dispose();
            return;
        }

        foreach (var chunk in _retired)
        {
            // Since it was listed, the chunk may have been filled again, or retired through an earlier entry of this list.
            if (chunk.Live == 0 && (chunk.Bytes is not null || chunk.IsStored))
            {
                Retire(chunk);
            }
        }

        _retired.Clear();
    }

    /// <summary>
    /// Reads one record of a damaged file. Only the payload's hash is checked, so the payload survives damage to its header or to other
    /// records.
    /// </summary>
    private PayloadHealth InspectRemains(scoped in Message message, int queue, ulong offset, out ReadOnlySpan<byte> payload)
    {
        var (place, record) = (message.Payload, TakeAlone(message.Payload.Length));
        var isPresent = _cache.TryReadUnverified(
            _chunks[place.Chunk],
            place.Start,
            record.AsMemory(0, PayloadRecord.HeaderBytes + place.Length)
        );
        _alone = record;
        payload = record.AsSpan(PayloadRecord.HeaderBytes, place.Length);
        if (!isPresent)
        {
            Array.Clear(record, PayloadRecord.HeaderBytes, place.Length);
            return Note(new(queue, offset, place, PayloadHealth.Missing));
        }

        return PayloadRecord.Matches(payload, message)
            ? PayloadHealth.Sound
            : Note(new(queue, offset, place, PayloadRecord.IsLost(record, place.Length) ? PayloadHealth.Lost : PayloadHealth.Damaged));
    }

    /// <summary>
    /// Takes the buffer for a single record. A read that has timed out can still write to it, so callers keep it for reuse only after a
    /// success.
    /// </summary>
    private byte[] TakeAlone(int length)
    {
        (var record, _alone) = (
            _alone.Length < PayloadRecord.Bytes(length) ? LargeArrays.AllocateZeroed(PayloadRecord.Bytes(length)) : _alone,
            []
        );
        return record;
    }

    private PayloadHealth Note(DamagedRecord record)
    {
        var address = (record.Place.Chunk, record.Place.Start);
        if (!IsDamagedFull && _damaged.TryAdd(address, record))
        {
            options.Damaged?.Invoke();
        }
        else if (_damaged.ContainsKey(address))
        {
            _damaged[address] = record;
        }

        return record.Health;
    }

    /// <summary>
    /// Chunks can share a segment of the log, which is freed only with the last of them. Taking them in the order of their writing frees
    /// one segment after another, while the sparsest ones would free a little of each.
    /// </summary>
    private Chunk? FindOldestWithGarbage()
    {
        Chunk? oldest = null;
        var least = ulong.MaxValue;
        foreach (var chunk in _chunks.Items)
        {
            var isWorthIt = chunk is { Live: > 0, IsDamaged: false } && chunk.Used - chunk.Live > chunk.Used / Limits.GarbageShareMin;
            if (isWorthIt && chunk != _filling && (chunk.File?.Sequence ?? ulong.MaxValue) is var sequence && sequence <= least)
            {
                oldest = chunk;
                least = sequence;
            }
        }

        // The next search waits for a new limit, so that not every command pays for one in vain.
        GarbageBytesMax = oldest is null ? long.MaxValue : GarbageBytesMax;
        return oldest;
    }

    /// <summary>Whether a record begins a chunk although it would fit, by a hash that all replicas share (content-defined chunking).</summary>
    /// <remarks>
    /// Five messages fill a chunk, and node 2 restarts after message 2. Its chunks then begin at 3, 8, 13, and the leader's at 5, 10, 15,
    /// so a snapshot could reuse none of them. If message 22 is a boundary, both have the same chunks from there on.
    /// </remarks>
    private bool IsBoundary(int queue, ulong offset, int bytes)
    {
        const ulong GoldenRatio = 0x9E37_79B9_7F4A_7C15;
        var hash = ((offset + ((ulong)(uint)queue << 32)) * GoldenRatio) >> 32;
        var isDrawn = (hash * Limits.BoundaryChunks * (uint)options.ChunkBytes) >> 32 < (uint)bytes;

        // The values of one transaction have the same offset, and must not get a chunk each.
        return isDrawn && IsLarge && _filling!.Used >= options.ChunkBytes / Limits.BoundaryChunks;
    }

    private Chunk BeginChunk(int bytes)
    {
        var (before, chunk) = (_filling, _chunks.Take());
        // A record larger than half a chunk gets a chunk of its own. So a full chunk is at least half used, except at a boundary.
        if (bytes <= options.ChunkBytes / 2)
        {
            _filling = chunk;
            before?.Next = chunk;
            if (before is { Live: 0 })
            {
                Retire(before);
            }
        }

        var useful = (4 * (BytesUsed - BlockBytes)) + (Limits.BlockChunksMax * (long)options.ChunkBytes);
        _cache.BytesMax = BlockBytes > BytesUsed / 2 ? Math.Min(useful, options.CacheBytes) : options.CacheBytes;
        _cache.Begin(chunk, bytes, _filling);
        if (IsLarge)
        {
            _cache.WriteEarly(chunk, _filling);
        }

        return chunk;
    }

    private void Count(Chunk chunk, int bytes, int payloadBytes)
    {
        chunk.Live += bytes;
        BytesStored += bytes;
        BytesUsed += payloadBytes;
        Invariant.Check(chunk.Live >= 0 && BytesUsed >= 0);
    }

    private void Retire(Chunk chunk)
    {
        if (IsFrozen)
        {
            _retired.Add(chunk);
        }
        else if (chunk == _filling)
        {
            _recordBytes -= chunk.Used;
            chunk.Used = 0;
            chunk.Logged?.Clear();
        }
        else
        {
            _recordBytes -= chunk.Used;
            _snapshotChunks -= chunk.SnapshotPlace < 0 ? 0 : 1;
            _cache.Forget(chunk);
            _chunks.Return(chunk);
            DetachUnused();
        }
    }
}
