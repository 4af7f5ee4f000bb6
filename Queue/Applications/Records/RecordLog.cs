using Wetware.Core;

namespace Wetware.Queue.Applications.Records;

/// <summary>
/// The idempotency records of a state machine: an append-only log of chunks, with a hash index in memory. A full chunk is stored once, and
/// is deleted when its last record has expired. A new key needs no read, and a repeated one needs one. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Invariants: no chunk is empty, and only the last one can be unsealed. What <see cref="Find"/> returns depends only on the records and
/// the clock, and not on the chunks or the seed.
/// </remarks>
internal sealed class RecordLog
{
    /// <summary>The highest number of a chunk. Numbers start at 1 and wrap around, so that a place has 32 bits and is never 0.</summary>
    private const int NumberMax = (int)(uint.MaxValue >> RecordChunk.BlockBits);

    private readonly IRecordStore? _store;
    private readonly RecordIndex _index;
    private readonly List<RecordChunk> _chunks = [];
    private readonly Dictionary<int, RecordChunk> _byNumber = [];
    private readonly List<uint> _places = [];
    private byte[] _buffer = [];
    private int _lastNumber;
    private long _sealedHeld;

    /// <param name="store">Keeps the full chunks; null to keep them in memory.</param>
    /// <param name="seed">A random number for the index.</param>
    public RecordLog(IRecordStore? store = null, ulong seed = 0)
    {
        _store = store;
        _index = new(seed, place => ChunkAt(place) is not null);
    }

    /// <summary>The size of all chunks.</summary>
    public long Bytes { get; private set; }

    /// <summary>The memory of the log, without what its store holds.</summary>
    public long BytesHeld => _index.BytesHeld + _buffer.Length + (_store is null ? Bytes : _sealedHeld + (Open?.BytesHeld ?? 0));

    /// <summary>When the next sealed chunk can be deleted, in Unix milliseconds; null if there is none.</summary>
    public ulong? NextExpiry { get; private set; }

    private RecordChunk? Open => _chunks is [.., { Stored: null } last] ? last : null;

    /// <summary>Returns the unexpired record that has a hash as its key or alias, if any. It is valid until the next call.</summary>
    /// <exception cref="IOException">A chunk cannot be read.</exception>
    public IdempotencyRecord Find(UInt128 hash, ulong clock)
    {
        Invariant.Check(hash != UInt128.Zero);
        _index.Find(hash, _places);
        foreach (var place in _places)
        {
            // The place can be from a deleted chunk, even from one whose number is in use again.
            var block = (int)(place % (1 << RecordChunk.BlockBits));
            var rest = ChunkAt(place) is { } chunk && block < chunk.Blocks ? chunk.Read(block, ref _buffer) : default;
            while (!rest.IsEmpty)
            {
                var record = IdempotencyRecord.Read(rest);
                if ((record.Key == hash || record.Alias == hash) && record.Expiry > clock)
                {
                    return record;
                }

                rest = rest[record.Bytes..];
            }
        }

        return default;
    }

    /// <summary>Adds a record. <see cref="Find"/> must find neither its key nor its alias.</summary>
    public void Add(scoped in IdempotencyRecord record)
    {
        if (Open is { } full && full.Bytes + record.Bytes > RecordChunk.BytesMax)
        {
            Seal(full, _store?.Add(full.Written) ?? new MemoryChunk(full.Written), full.Written.Span);
        }

        var chunk = Open ?? Begin();
        chunk.Add(record);
        Index(chunk, record);
    }

    /// <summary>Deletes the chunks whose records have all expired.</summary>
    public void Expire(ulong clock)
    {
        if (NextExpiry <= clock || Open?.Expiry <= clock)
        {
            DeleteExpired(clock);
        }
    }

    /// <summary>The chunks, oldest first. Any thread can read them, but those of the store only until they expire.</summary>
    public IStoredBytes[] Capture() => [.. _chunks.Select(static chunk => chunk.Stored ?? new MemoryChunk(chunk.Written))];

    /// <summary>Fills an empty log with captured chunks, and takes them over. It reads them all, and continues the last one.</summary>
    /// <exception cref="IOException">A chunk cannot be read.</exception>
    /// <exception cref="InvalidDataException">A chunk does not consist of records.</exception>
    public void Load(IReadOnlyList<IStoredBytes> chunks)
    {
        Invariant.Check(_chunks.Count == 0 && chunks.All(static one => one.Length is > 0 and <= RecordChunk.BytesMax));
        var buffer = new byte[chunks.Select(static one => one.Length).DefaultIfEmpty().Max()];
        var kept = 0;
        try
        {
            for (; kept < chunks.Count - 1; kept++)
            {
                AddSealed(chunks[kept], ReadAll(chunks[kept], buffer));
            }

            var rest = chunks.Count == 0 ? default : ReadAll(chunks[^1], buffer);
            while (!rest.IsEmpty)
            {
                var record = IdempotencyRecord.Read(rest);
                Add(record);
                rest = rest[record.Bytes..];
            }
        }
        finally
        {
            foreach (var unused in chunks.Skip(kept))
            {
                unused.Dispose();
            }
        }
    }

    /// <summary>Deletes all records, and so releases the stored chunks.</summary>
    public void Clear() => Expire(ulong.MaxValue);

    /// <summary>Recounts the chunks, without reading them.</summary>
    public void CheckInvariants()
    {
        var full = _chunks.FindAll(static chunk => chunk.Stored is not null);
        Invariant.Check(full.Count + (Open is null ? 0 : 1) == _chunks.Count && _byNumber.Count == _chunks.Count);
        Invariant.Check(Bytes == _chunks.Sum(static chunk => (long)chunk.Bytes) && _chunks.TrueForAll(static chunk => chunk.Bytes > 0));
        Invariant.Check(_sealedHeld == full.Sum(static chunk => chunk.BytesHeld));
        Invariant.Check(NextExpiry == full.Min(static chunk => (ulong?)chunk.Expiry));
    }

    private static ReadOnlySpan<byte> ReadAll(IStoredBytes stored, byte[] buffer)
    {
        var bytes = buffer.AsSpan(0, (int)stored.Length);
        stored.Read(0, bytes);
        return bytes;
    }

    private void AddSealed(IStoredBytes stored, ReadOnlySpan<byte> bytes)
    {
        var chunk = Begin();
        while (chunk.Bytes < bytes.Length)
        {
            var record = IdempotencyRecord.Read(bytes[chunk.Bytes..]);
            chunk.Count(record);
            Index(chunk, record);
        }

        Seal(chunk, stored, bytes);
    }

    private RecordChunk? ChunkAt(uint place) => _byNumber.TryGetValue((int)(place >> RecordChunk.BlockBits), out var chunk) ? chunk : null;

    private RecordChunk Begin()
    {
        Invariant.Check(Open is null && _chunks.Count < NumberMax);
        do
        {
            _lastNumber = (_lastNumber % NumberMax) + 1;
        } while (_byNumber.ContainsKey(_lastNumber));

        var chunk = new RecordChunk(_lastNumber);
        _chunks.Add(chunk);
        _byNumber.Add(chunk.Number, chunk);
        return chunk;
    }

    /// <summary>Makes the last record of a chunk known.</summary>
    private void Index(RecordChunk chunk, scoped in IdempotencyRecord record)
    {
        var place = ((uint)chunk.Number << RecordChunk.BlockBits) + (uint)(chunk.Blocks - 1);
        _index.Add(record.Key, place);
        if (record.HasAlias)
        {
            _index.Add(record.Alias, place);
        }

        Bytes += record.Bytes;
    }

    private void Seal(RecordChunk chunk, IStoredBytes stored, ReadOnlySpan<byte> bytes)
    {
        chunk.Seal(stored, bytes);
        _sealedHeld += chunk.BytesHeld;
        NextExpiry = Math.Min(NextExpiry ?? ulong.MaxValue, chunk.Expiry);
    }

    /// <summary>Looks at all chunks: after a build has shortened the lifetime, new ones expire before old ones.</summary>
    private void DeleteExpired(ulong clock)
    {
        foreach (var chunk in _chunks.Where(chunk => chunk.Expiry <= clock))
        {
            _byNumber.Remove(chunk.Number);
            Bytes -= chunk.Bytes;
            _sealedHeld -= chunk.Stored is null ? 0 : chunk.BytesHeld;
            chunk.Stored?.Dispose();
        }

        var deleted = _chunks.RemoveAll(chunk => chunk.Expiry <= clock);
        NextExpiry = _chunks.Min(static chunk => chunk.Stored is null ? (ulong?)null : chunk.Expiry);

        // A steady load sweeps the index once in a lifetime, and the expiry of half of the chunks sweeps all of it.
        _index.Sweep((double)deleted / Math.Max(1, _chunks.Count));
    }
}
