using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// A write-back cache of the leaves of the <see cref="KeyTree"/>, by their numbers, which start at 1. An evicted leaf is written only if it
/// has changed. Invariant: a leaf is listed if and only if its content is in memory.
/// </summary>
/// <param name="cold">Stores the evicted leaves.</param>
/// <param name="leafBytes">The usual room of a leaf.</param>
/// <param name="bytesMax">Returns the memory beyond which leaves are moved out.</param>
internal sealed class LeafCache(ColdStore cold, int leafBytes, Func<long> bytesMax)
{
    private readonly PagedArray<KeyLeaf> _leaves = new(0);
    private readonly PageOwner _owner = new();
    private readonly PageCache<int> _pages = new(leafBytes);
    private readonly Stack<int> _free = new();
    private int _last;

    public int LeafBytes => leafBytes;

    /// <summary>Bytes of the contents in memory.</summary>
    public long BytesHeld => _pages.Bytes;

    /// <summary>Bytes of memory that the leaves need without their contents, and without the first one.</summary>
    public long BytesNeeded { get; private set; } = -Limits.LeafOverheadBytes;

    public ref readonly KeyLeaf this[int number] => ref _leaves[number];

    /// <summary>A leaf, for writing its links and its time.</summary>
    public ref KeyLeaf Own(int number) => ref _leaves.Own(number);

    /// <summary>Adds an empty leaf, and returns its number.</summary>
    public int Add(byte[] first)
    {
        var number = _free.TryPop(out var free) ? free : ++_last;
        _leaves.OwnOrGrow(number).First = first;
        BytesNeeded += Limits.LeafOverheadBytes + first.Length;
        return number;
    }

    public void Remove(int number)
    {
        ref var leaf = ref Own(number);
        Invariant.Check(leaf is { Used: 0, Due: 0 });
        Drop(ref leaf);
        FreeBlock(ref leaf);
        BytesNeeded -= Limits.LeafOverheadBytes + leaf.First.Length;
        leaf = default;
        _free.Push(number);
    }

    /// <summary>The content of a leaf. Valid until it is written, or until <see cref="Shrink"/>.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> Read(int number)
    {
        if (_leaves[number] is { Bytes: null, Used: > 0 })
        {
            Hold(number, cold.Read(_leaves[number].Block), _leaves[number].Used);
        }

        ref readonly var leaf = ref _leaves[number];
        _pages.Touch(leaf.LruHandle);
        return leaf.Bytes.AsSpan(0, leaf.Used);
    }

    /// <summary>Replaces a range of a leaf's content by room that the caller fills.</summary>
    /// <exception cref="IOException">The leaf cannot be read from the disk.</exception>
    public Span<byte> Replace(int number, int at, int removed, int added)
    {
        var before = Read(number);
        ref var leaf = ref Own(number);
        var used = before.Length - removed + added;
        Invariant.Check(at + removed <= before.Length);
        if (leaf.Bytes is null || _owner.IsShared(leaf.Epoch) || leaf.Bytes.Length != Math.Max(leafBytes, used))
        {
            Hold(number, before[..at], used);
        }

        before[(at + removed)..].CopyTo(leaf.Bytes.AsSpan(at + added));
        FreeBlock(ref leaf);
        leaf.Used = used;
        return leaf.Bytes.AsSpan(at, added);
    }

    /// <summary>Moves leaves out of memory until the others fit.</summary>
    public void Shrink()
    {
        while (BytesHeld > leafBytes && cold.HasFiles && BytesHeld > bytesMax())
        {
            ref var leaf = ref Own(_pages.Oldest);
            leaf.Block = leaf is { Block: 0, Used: > 0 } ? cold.Add(leaf.Bytes.AsSpan(0, leaf.Used)) : leaf.Block;
            Drop(ref leaf);

            // At level 1, a command can expire millions of keys. It must not fill the disk with old leaves.
            cold.Compact();
        }
    }

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. Some of its leaves are empty.</summary>
    public PagedArray<KeyLeaf> Freeze()
    {
        _owner.Freeze();
        return _leaves.Freeze();
    }

    public void Release()
    {
        _owner.Release();
        _leaves.Release();
    }

    /// <summary>Gives a leaf new memory. The old one keeps its content until the next call.</summary>
    private void Hold(int number, ReadOnlySpan<byte> start, int used)
    {
        var bytes = _pages.Rent(used);
        start.CopyTo(bytes);
        ref var leaf = ref Own(number);
        Drop(ref leaf);
        (leaf.Bytes, leaf.Epoch) = (bytes, _owner.Epoch);
        _pages.Add(ref leaf.LruHandle, number, bytes.Length);
    }

    private void Drop(ref KeyLeaf leaf)
    {
        if (leaf.Bytes is not null && !_owner.IsShared(leaf.Epoch))
        {
            _pages.Return(leaf.Bytes);
        }

        leaf.Bytes = null;
        _pages.Remove(ref leaf.LruHandle);
    }

    private void FreeBlock(ref KeyLeaf leaf)
    {
        if (leaf.Block != 0)
        {
            cold.Free(leaf.Block);
            leaf.Block = 0;
        }
    }
}
