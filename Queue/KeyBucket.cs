using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// Some keys of <see cref="KeySet"/>. The newest are in memory. The others are in blocks, and 16 bits of each stay in memory as its
/// tag. A copy of this struct is a frozen copy. Invariant: tag i belongs to key i of the blocks.
/// </summary>
internal struct KeyBucket
{
    public AppendList<uint> Blocks;
    public AppendList<ushort> Tags;
    public AppendList<UInt128> Newest;

    /// <summary>Reads only the blocks with a matching tag. The whole key decides.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public readonly bool Contains(UInt128 key, IBlocks store)
    {
        for (var block = 0; Tags.Items[(block * Limits.BlockKeys)..].IndexOf(TagOf(key)) is >= 0 and var found; block++)
        {
            block += found / Limits.BlockKeys;
            if (MemoryMarshal.Cast<byte, UInt128>(store.Read(Blocks.Items[block])).Contains(key))
            {
                return true;
            }
        }

        return Newest.Items.Contains(key);
    }

    public void Add(ReadOnlySpan<UInt128> keys, IBlocks store)
    {
        if (Newest.Count > 0)
        {
            keys.CopyTo(Newest.Extend(keys.Length));
            if (Newest.Count < Limits.BlockKeys)
            {
                return;
            }

            keys = Newest.Items;
            Newest = default;
        }

        var tags = Tags.Extend(keys.Length / Limits.BlockKeys * Limits.BlockKeys, capacity: 0);
        for (var i = 0; i < tags.Length; i++)
        {
            tags[i] = TagOf(keys[i]);
        }

        for (; keys.Length >= Limits.BlockKeys; keys = keys[Limits.BlockKeys..])
        {
            Blocks.Add(store.Add(MemoryMarshal.AsBytes(keys[..Limits.BlockKeys])));
        }

        keys.CopyTo(Newest.Extend(keys.Length));
        Invariant.Check(Tags.Count == Blocks.Count * Limits.BlockKeys);
    }

    /// <summary>Returns all keys.</summary>
    /// <exception cref="IOException">A block cannot be read from the disk.</exception>
    public readonly UInt128[] ReadAll(IBlocks store)
    {
        var keys = new UInt128[Tags.Count + Newest.Count];
        for (var i = 0; i < Blocks.Count; i++)
        {
            store.Read(Blocks.Items[i]).CopyTo(MemoryMarshal.AsBytes(keys.AsSpan(i * Limits.BlockKeys)));
        }

        Newest.Items.CopyTo(keys.AsSpan(Tags.Count));
        return keys;
    }

    /// <summary>Frees its blocks.</summary>
    public readonly void Free(IBlocks store)
    {
        foreach (var block in Blocks.Items)
        {
            store.Free(block);
        }
    }

    private static ushort TagOf(UInt128 key) => (ushort)(key >> 112);
}
