using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>A frozen copy of the key tree's leaves, which one thread at a time can read until it is released.</summary>
/// <param name="leaves">The leaves by their numbers.</param>
/// <param name="cells">Stores the leaves' deltas: changes that are not in their blocks on disk yet.</param>
/// <param name="version">
/// The result of <see cref="LeafCache.EndVersion"/> at the freeze. A leaf that changes later gets a higher version.
/// </param>
internal sealed class FrozenLeaves(PagedArray<KeyLeaf> leaves, SlabAllocator cells, int version)
{
    private byte[]? _content;

    /// <summary>The numbers of the leaves that have keys, in key order.</summary>
    public int[] Numbers => field ??= Sort();

    public int Version => version;

    public ref readonly KeyLeaf this[int number] => ref leaves[number];

    /// <summary>The keys of a leaf. Valid until the next leaf or block is read.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public LeafPage Read(int number, ColdStore.Frozen cold)
    {
        ref readonly var leaf = ref leaves[number];
        if (leaf.Bytes is not null)
        {
            return new(leaf.Bytes);
        }

        if (leaf.Deltas.Count == 0)
        {
            return new(cold.Read(leaf.Block));
        }

        _content ??= new byte[Limits.LeafBytes];
        leaf.Deltas.Apply(cold.Read(leaf.Block), _content, cells);
        return new(_content);
    }

    /// <summary>
    /// Lists the leaves in key order by following their links from leaf 1. That leaf is always the first, because splits and merges only
    /// add or remove the right-hand leaf.
    /// </summary>
    private int[] Sort()
    {
        Invariant.Check(leaves[1].First is []);
        var numbers = new List<int>();
        for (var number = 1; number != 0; number = leaves[number].Next)
        {
            if (leaves[number].Used > 0)
            {
                numbers.Add(number);
            }
        }

        return [.. numbers];
    }
}
