using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// Stores on disk the pieces of the indexes that were evicted from memory: pages of messages, leaves of keys and dedupe keys. Each replica
/// decides alone what is here, and no snapshot refers to these files. Each item is a block, and block numbers start at 1. Invariant: a
/// number is free if and only if its entry has no payload location.
/// </summary>
internal sealed class ColdStore(PayloadOptions options) : IBlockStore, IDisposable
{
    /// <summary>The queue number in the records of this store's blocks. No real queue has it.</summary>
    public const int Queue = int.MinValue;

    private readonly PayloadStore _payloads = new(
        options with
        {
            CacheBytes = Math.Min(options.CacheBytes, Limits.ColdChunksMax * (long)options.ChunkBytes),
            CopiedBytesMax = long.MaxValue,
        }
    );
    private readonly PagedArray<Entry> _entries = new(0);
    private uint _last;
    private uint _free;

    /// <summary>Bytes that were added since the last compaction.</summary>
    private long _added;

    /// <summary>Whether the store can write files. Without files, evicting data to it saves no memory.</summary>
    public bool HasFiles => options.Open is not null;

    /// <summary>Whether a file that is in use is damaged.</summary>
    public bool IsDamaged => _payloads.Chunks.All.Any(static chunk => chunk is { Live: > 0, File.IsDamaged: true });

    public long BytesHeld => _payloads.BytesHeld + _payloads.SpareBytes + ((long)_entries.Length * Unsafe.SizeOf<Entry>());

    /// <inheritdoc cref="PayloadStore.GarbageBytes"/>
    public long GarbageBytes => _payloads.GarbageBytes;

    /// <inheritdoc cref="PayloadStore.GarbageBytesMax"/>
    public void LimitGarbage(long bytesMax) => _payloads.GarbageBytesMax = bytesMax;

    public void Dispose() => _payloads.Dispose();

    public uint Add(ReadOnlySpan<byte> bytes)
    {
        Invariant.Check(!bytes.IsEmpty && _last < int.MaxValue);
        var number = _free == 0 ? ++_last : _free;
        ref var entry = ref _entries.OwnOrGrow((int)number);
        Invariant.Check(entry.Place.Length == 0);
        (_free, _added) = (entry.NextFree, _added + bytes.Length);
        entry = new(_payloads.Add(Queue, number, bytes, hasHeaders: false), Crc32C.Of(bytes), NextFree: 0);
        return number;
    }

    public ReadOnlySpan<byte> Read(uint number) => _payloads.ReadAlone(_entries[(int)number].AsMessage, Queue, number);

    public bool Prefetch(uint number) => _payloads.PrefetchAlone(_entries[(int)number].Place);

    public void Free(uint number)
    {
        ref var entry = ref _entries.Own((int)number);
        Invariant.Check(entry.Place.Length > 0);
        _payloads.Free(entry.Place);
        (entry, _free) = (new(default, 0, _free), number);
    }

    /// <summary>Empties sparse chunks (the units in which blocks are written to files), at least as fast as blocks were added.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Compact()
    {
        // The sparsest chunk is at least a third empty. So emptying three chunks for each chunk of new blocks keeps up.
        var left = 1 + (3 * _added / options.ChunkBytes);
        for (_added = 0; left > 0 && _payloads.FindSparse() is { } chunk; left--)
        {
            Empty(chunk);
        }

        return left == 0;
    }

    /// <summary>Compacts a chunk that will soon need it, if the chunk is already in memory. Then prefetches the next such chunk.</summary>
    public void CompactEarly()
    {
        if (_payloads.PrefetchSparse() is { } chunk)
        {
            Empty(chunk);
            _ = _payloads.PrefetchSparse();
        }
    }

    /// <inheritdoc cref="ChunkCache.EndWrites"/>
    public void EndWrites() => _payloads.EndWrites();

    /// <inheritdoc cref="ChunkCache.Trim"/>
    public void Trim() => _payloads.Trim();

    /// <summary>Returns a copy that another thread can read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public Frozen Freeze() => new(_entries.Freeze(), _payloads.Freeze());

    public void Release()
    {
        _entries.Release();
        _payloads.Release();
    }

    private void Empty(Chunk chunk)
    {
        try
        {
            for (var (start, left) = (0, chunk.Live); left > 0; )
            {
                var (_, number, bytes) = _payloads.ReadHeader(chunk, start);
                if (number <= _last && _entries[(int)number] is var old && old.Place.IsAt(chunk.Number, start))
                {
                    var place = _payloads.Add(Queue, number, _payloads.Read(old.AsMessage, Queue, number), hasHeaders: false);
                    _entries.Own((int)number) = old with { Place = place };
                    _payloads.Free(old.Place);
                    left -= bytes;
                }

                start += bytes;
            }
        }
        catch (IOException failure)
        {
            // The replica can continue until a command needs one of the chunk's blocks.
            _payloads.NoteFailedRead(chunk, failure);
        }
    }

    internal readonly record struct Entry(PayloadLocation Place, uint Hash, uint NextFree)
    {
        public Message AsMessage => new() { Payload = Place, PayloadHash = Hash };
    }

    /// <summary>The blocks as they were at a freeze.</summary>
    internal sealed class Frozen(PagedArray<Entry> entries, FrozenPayloads payloads)
    {
        /// <inheritdoc cref="IBlockStore.Read"/>
        public ReadOnlySpan<byte> Read(uint number)
        {
            var entry = entries[(int)number];
            return payloads.Read(entry.AsMessage, Queue, number).Slice(PayloadRecord.HeaderBytes, entry.Place.Length);
        }
    }
}
