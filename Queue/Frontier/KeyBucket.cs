using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// One hash bucket of a <see cref="KeySet"/>. Its newest keys are in memory, and the others in blocks that can be on disk. A 16-bit tag of
/// each key stays in memory. Copying this struct is enough to capture the bucket for a snapshot. Invariant: tag i belongs to key i, and the
/// keys in memory come last and are too few for a block.
/// </summary>
internal struct KeyBucket
{
    public const int KeyBytes = 16;
    public const int BlockBytes = Limits.BlockKeys * KeyBytes;
    public const int BlockTagBytes = Limits.BlockKeys * sizeof(ushort);

    public AppendList<uint> Blocks;
    public CellList Tags;
    public CellList Newest;

    public readonly int Count => Tags.Count / sizeof(ushort);

    /// <summary>Whether the bucket has a key. It reads only the blocks with a matching tag, and compares the whole key there.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public readonly bool Contains(UInt128 key, SlabAllocator cells, IBlockStore store)
    {
        var first = 0;
        foreach (var piece in Tags.Read(Tags.Count, cells))
        {
            var tags = MemoryMarshal.Cast<byte, ushort>(piece);
            for (var at = 0; at < tags.Length && tags[at..].IndexOf(TagOf(key)) is >= 0 and var found; )
            {
                var block = (first + at + found) / Limits.BlockKeys;
                if (block == Blocks.Count ? IsNewest(key, cells) : KeysOf(store.Read(Blocks.Items[block])).Contains(key))
                {
                    return true;
                }

                at = ((block + 1) * Limits.BlockKeys) - first;
            }

            first += tags.Length;
        }

        return false;
    }

    /// <summary>Prefetches the blocks that have a tag equal to the key's, and so may contain the key.</summary>
    public readonly void Prefetch(UInt128 key, SlabAllocator cells, IBlockStore store)
    {
        var first = 0;
        foreach (var piece in Tags.Read(Tags.Count, cells))
        {
            var tags = MemoryMarshal.Cast<byte, ushort>(piece);
            if (tags.IndexOf(TagOf(key)) is >= 0 and var found && (first + found) / Limits.BlockKeys < Blocks.Count)
            {
                store.Prefetch(Blocks.Items[(first + found) / Limits.BlockKeys]);
            }

            first += tags.Length;
        }
    }

    public void Add(ReadOnlySpan<UInt128> keys, SlabAllocator cells, IBlockStore store)
    {
        foreach (ref readonly var key in keys)
        {
            Tags.Add(MemoryMarshal.AsBytes<ushort>([TagOf(key)]), cells);
            Newest.Add(MemoryMarshal.AsBytes(new ReadOnlySpan<UInt128>(in key)), cells);
            if (Newest.Count == BlockBytes)
            {
                StoreNewest(cells, store);
            }
        }

        Invariant.Check(Count == (Blocks.Count * Limits.BlockKeys) + (Newest.Count / KeyBytes));
    }

    /// <summary>Returns all keys.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public readonly UInt128[] ReadAll(SlabAllocator cells, IBlockStore store)
    {
        var keys = new UInt128[Count];
        var rest = MemoryMarshal.AsBytes(keys.AsSpan());
        foreach (var block in Blocks.Items)
        {
            store.Read(block).CopyTo(rest);
            rest = rest[BlockBytes..];
        }

        Newest.CopyTo(rest, cells);
        return keys;
    }

    /// <summary>Removes all keys.</summary>
    public void Clear(SlabAllocator cells, IBlockStore store)
    {
        foreach (var block in Blocks.Items)
        {
            store.Free(block);
        }

        Blocks = default;
        Tags.Remove(Tags.Count, cells);
        Newest.Remove(Newest.Count, cells);
    }

    private static ushort TagOf(UInt128 key) => (ushort)(key >> 112);

    private static ReadOnlySpan<UInt128> KeysOf(ReadOnlySpan<byte> bytes) => MemoryMarshal.Cast<byte, UInt128>(bytes);

    private readonly bool IsNewest(UInt128 key, SlabAllocator cells)
    {
        foreach (var piece in Newest.Read(Newest.Count, cells))
        {
            if (KeysOf(piece).Contains(key))
            {
                return true;
            }
        }

        return false;
    }

    private void StoreNewest(SlabAllocator cells, IBlockStore store)
    {
        Span<byte> block = stackalloc byte[BlockBytes];
        Newest.Take(block, cells);
        Blocks.Add(store.Add(block));
    }
}
