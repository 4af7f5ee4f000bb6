using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The changes of a leaf since its block was written to disk, oldest first. A put is stored as a length followed by the entry. A removal is
/// stored as a negated length followed by the key.
/// </summary>
internal struct LeafDeltas
{
    private CellList _bytes;

    public int Count { readonly get; private set; }

    public readonly int Bytes => _bytes.Count;

    /// <param name="change">The new entry, or the removed key.</param>
    /// <param name="isRemoval">Whether the change removes a key.</param>
    /// <param name="cells">Allocates the memory for the change.</param>
    public void Add(ReadOnlySpan<byte> change, bool isRemoval, SlabAllocator cells)
    {
        var length = checked((short)(isRemoval ? -change.Length : change.Length));
        _bytes.Add(MemoryMarshal.AsBytes(new ReadOnlySpan<short>(in length)), cells);
        _bytes.Add(change, cells);
        Count++;
    }

    /// <summary>
    /// Builds the current page of a leaf by applying the deltas to its block. The page must be large enough for each intermediate state.
    /// </summary>
    [SkipLocalsInit]
    public readonly void Apply(ReadOnlySpan<byte> block, Span<byte> page, SlabAllocator cells)
    {
        Span<byte> rest = stackalloc byte[Bytes];
        _bytes.CopyTo(rest, cells);
        scoped var writer = LeafWriter.Copy(new(block), page);
        while (!rest.IsEmpty)
        {
            var length = MemoryMarshal.Read<short>(rest);
            var change = rest.Slice(sizeof(short), Math.Abs(length));
            rest = rest[(sizeof(short) + change.Length)..];
            var exists = writer.Page.Search(length < 0 ? change : new KeyEntry(change).Key, out var index);
            if (length < 0)
            {
                Invariant.Check(exists);
                writer.Remove(index);
            }
            else if (exists)
            {
                writer.Replace(index, change);
            }
            else
            {
                writer.Insert(index, change);
            }
        }
    }

    public void Clear(SlabAllocator cells)
    {
        _bytes.Remove(Bytes, cells);
        Count = 0;
    }
}
