using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// The memory of a group's recent commands, which the Raft core and the log keep by reference. The commands are stored in pooled chunks. A
/// chunk is reused when the group has released all its entries, and all messages that share it have been sent. Owned by the Raft loop.
/// </summary>
/// <param name="poisons">Whether a chunk is overwritten before its reuse, so that a simulator notices a use after free.</param>
internal sealed class EntryMemory(bool poisons = false)
{
    /// <summary>
    /// The maximum size in bytes of a payload in a pooled chunk. Larger payloads stay in garbage-collected arrays, so they are never
    /// copied.
    /// </summary>
    public const int PayloadBytesMax = 512 << 10;

    private const int ChunkBytes = 32 << 10;

    /// <summary>
    /// Arrays with fewer bytes are copied into a shared chunk instead of being taken over, so that the number of chunks stays low.
    /// </summary>
    private const int AdoptedBytesMin = 4 << 10;

    /// <summary>
    /// The most bytes of full chunks that wait to be reused. A group that is far behind exceeds it, and leaves the oldest chunks to the
    /// garbage collector.
    /// </summary>
    private const long WaitingBytesMax = 16 << 20;

    // Invariant: this dictionary contains the open chunk and all full chunks, and holds one reference to each.
    private readonly Dictionary<byte[], EntryChunk> _chunks = [];
    private readonly Queue<(byte[] Bytes, LogIndex Last)> _full = new();
    private long _fullBytes;
    private byte[] _open = [];
    private int _used;

    // Invariant: no entry in the open chunk has a higher index.
    private LogIndex _last;

    public bool HasFullChunks => _full.Count > 0;

    /// <summary>
    /// Whether the payload of an entry may be stored in a pooled chunk. The payload of a configuration change must not, because it is kept
    /// after the change was applied.
    /// </summary>
    public static bool IsReused(in Entry entry) => entry is { Type: EntryType.Normal, Data.Length: > 0 and <= PayloadBytesMax };

    /// <summary>Allocates uninitialized memory for the payload of the entry at an index.</summary>
    public Memory<byte> Take(LogIndex index, int bytes)
    {
        if (bytes > PayloadBytesMax)
        {
            return LargeArrays.Allocate(bytes);
        }

        if (bytes > _open.Length - _used)
        {
            Open(Math.Max(ChunkBytes, bytes));
        }

        _last = index > _last ? index : _last;
        _used += bytes;
        return _open.AsMemory(_used - bytes, bytes);
    }

    /// <summary>
    /// Keeps the payloads of received entries valid after their message is gone: takes over their array if it is large, and copies them
    /// otherwise.
    /// </summary>
    /// <param name="entries">The entries.</param>
    /// <param name="payloads">The array from <see cref="ByteArrays"/> that holds their payloads. Empty afterwards if it was adopted.</param>
    [SuppressMessage("Maintainability", "CA1517", Justification = "It replaces elements through a reference.")]
    public void Keep(Span<Entry> entries, ref byte[] payloads)
    {
        if (payloads.Length >= AdoptedBytesMin)
        {
            var last = LogIndex.Zero;
            foreach (ref readonly var entry in entries)
            {
                last = entry.Index > last ? entry.Index : last;
            }

            Adopt(payloads);
            Enqueue(payloads, last);
            payloads = [];
            return;
        }

        foreach (ref var entry in entries)
        {
            if (IsReused(entry))
            {
                var copy = Take(entry.Index, entry.Data.Length);
                entry.Data.CopyTo(copy);
                entry = entry with { Data = copy };
            }
        }
    }

    /// <summary>The chunk that contains a payload; null if it is elsewhere, for example because it was read from the disk.</summary>
    public EntryChunk? Find(ReadOnlyMemory<byte> payload) =>
        MemoryMarshal.TryGetArray(payload, out var part) && _chunks.TryGetValue(part.Array!, out var chunk) ? chunk : null;

    /// <summary>
    /// Releases the chunks whose entries are all below an index. Afterwards, a message may refer to those entries only if it holds its own
    /// reference to their chunks.
    /// </summary>
    public void FreeBelow(LogIndex index)
    {
        while (_full.TryPeek(out var oldest) && oldest.Last < index)
        {
            Dequeue().Release();
        }
    }

    private void Open(int bytes)
    {
        if (_open.Length > 0)
        {
            Enqueue(_open, _last);
        }

        _open = ByteArrays.Rent(bytes);
        _used = 0;
        _last = LogIndex.Zero;
        Adopt(_open);
    }

    private void Adopt(byte[] bytes) => _chunks.Add(bytes, EntryChunk.Of(bytes, poisons));

    private void Enqueue(byte[] chunk, LogIndex last)
    {
        _full.Enqueue((chunk, last));
        _fullBytes += chunk.Length;
        while (_fullBytes > WaitingBytesMax)
        {
            _ = Dequeue();
        }
    }

    private EntryChunk Dequeue()
    {
        var bytes = _full.Dequeue().Bytes;
        _fullBytes -= bytes.Length;
        _chunks.Remove(bytes, out var chunk);
        return chunk!;
    }
}
