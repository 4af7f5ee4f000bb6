using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// A write-back cache of the leaves of the <see cref="KeyTree"/>, by their numbers, which start at 1. A leaf that is on disk collects its
/// changes as deltas, so that one write serves several. Invariant: a leaf is listed if and only if its content is in memory.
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
    private readonly WriteBuffer _buffer = new(leafBytes, bytesMax);
    private int _last;

    /// <summary>The leaf that a flush has looked at last.</summary>
    private int _swept;
    private bool _hasNewDelta;

    /// <summary>Whether a flush could not read its block. Then deltas are neither added nor flushed.</summary>
    private bool _isDamaged;

    public int LeafBytes => leafBytes;

    /// <summary>Bytes of the contents and deltas in memory.</summary>
    public long BytesHeld => _pages.Bytes + _buffer.BytesHeld;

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
            Hold(number, Load(_leaves[number]));
            _buffer.CountRead(_last - _free.Count);
        }

        ref readonly var leaf = ref _leaves[number];
        _pages.Touch(leaf.LruHandle);
        return leaf.Bytes.AsSpan(0, leaf.Used);
    }

    /// <summary>Requests a leaf for the next command, or keeps it in memory for that.</summary>
    public void Prefetch(int number)
    {
        _pages.Touch(_leaves[number].LruHandle);
        PrefetchBlock(_leaves[number]);
    }

    /// <summary>Requests the leaves that so many changes are likely to flush.</summary>
    public void PrefetchFlushes(int changes)
    {
        var number = _swept;
        for (var left = _buffer.IsNearFlush ? Math.Min(_last, Limits.SweptLeavesMax) : 0; left > 0 && changes > 0; left--)
        {
            number = (number % _last) + 1;
            if (_leaves[number].Deltas.Count is > 0 and var deltas)
            {
                PrefetchBlock(_leaves[number]);
                changes -= deltas;
            }
        }
    }

    /// <summary>Whether a leaf on disk has room for so many more bytes, as a delta.</summary>
    public bool TakesDelta(int number, int bytes) =>
        _leaves[number].Used + bytes <= leafBytes && _buffer.Accepts(_leaves[number].Deltas, bytes);

    /// <summary>Whether a leaf is only on disk, and is known not to have a key.</summary>
    public bool Lacks(int number, ReadOnlySpan<byte> key)
    {
        ref readonly var leaf = ref _leaves[number];
        return leaf.Bytes is null && leaf.Block != 0 && !leaf.Filter.Passes(key);
    }

    /// <summary>Adds an entry without reading the leaf, if that <see cref="Lacks"/> its key and has room.</summary>
    public bool TryInsert(int number, ReadOnlySpan<byte> entry)
    {
        if (!Lacks(number, new KeyEntry(entry).Key) || !TryAddDelta(ref Own(number), LeafDeltas.ByKey, 0, entry))
        {
            return false;
        }

        _buffer.CountChange();
        Own(number).Used += entry.Length;
        return true;
    }

    /// <summary>Replaces a range of a leaf's content by whole entries, which must not lie in this leaf.</summary>
    /// <exception cref="IOException">The leaf cannot be read from the disk.</exception>
    public void Replace(int number, int at, int removed, ReadOnlySpan<byte> added)
    {
        var before = Read(number);
        ref var leaf = ref Own(number);
        var used = before.Length - removed + added.Length;
        Invariant.Check(at + removed <= before.Length);
        if (leaf.Bytes is null || _owner.IsShared(leaf.Epoch) || leaf.Bytes.Length != Math.Max(leafBytes, used))
        {
            Hold(number, _pages.Rent(used));
            before[..at].CopyTo(leaf.Bytes);
        }

        before[(at + removed)..].CopyTo(leaf.Bytes.AsSpan(at + added.Length));
        added.CopyTo(leaf.Bytes.AsSpan(at));
        if (leaf.Block != 0)
        {
            _buffer.CountChange();
            if (!TryAddDelta(ref leaf, at, removed, added))
            {
                FreeBlock(ref leaf);
            }
        }

        leaf.Used = used;
    }

    /// <summary>Moves leaves and deltas out of memory until the others fit.</summary>
    public void Shrink()
    {
        if (_hasNewDelta && _buffer.NeedsFlush)
        {
            FlushNext();
        }

        _hasNewDelta = false;
        while (_pages.Bytes > leafBytes && cold.HasFiles && _pages.Bytes > _buffer.BytesLeft)
        {
            ref var leaf = ref Own(_pages.Oldest);
            if (leaf is { Block: 0, Used: > 0 })
            {
                Write(ref leaf, leaf.Bytes.AsSpan(0, leaf.Used));
            }

            Drop(ref leaf);
        }
    }

    /// <summary>Like <see cref="Shrink"/>, and takes a step in draining the write buffer.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Compact()
    {
        var left = Limits.DrainedLeavesMax;
        for (; left > 0 && !_isDamaged && _buffer.NeedsDrain; left--)
        {
            FlushNext();
            _buffer.Trim();
        }

        Shrink();
        return left == 0;
    }

    /// <summary>Returns a copy that another thread can read until <see cref="Release"/>.</summary>
    public FrozenLeaves Freeze()
    {
        _owner.Freeze();
        return new(_leaves.Freeze(), _buffer.Freeze());
    }

    public void Release()
    {
        _owner.Release();
        _leaves.Release();
        _buffer.Release();
    }

    private void PrefetchBlock(in KeyLeaf leaf)
    {
        if (leaf is { Bytes: null, Used: > 0 })
        {
            cold.Prefetch(leaf.Block);
        }
    }

    private bool TryAddDelta(ref KeyLeaf leaf, int at, int removed, ReadOnlySpan<byte> added)
    {
        var used = leaf.Used - removed + added.Length;
        if (_isDamaged || used == 0 || Math.Max(leaf.Used, used) > leafBytes || !_buffer.Accepts(leaf.Deltas, added.Length))
        {
            return false;
        }

        leaf.Deltas.Add(at, removed, added, _buffer.Cells);
        leaf.Filter.Add(added);
        _hasNewDelta = true;
        return true;
    }

    /// <summary>Flushes leaves round-robin. So blocks are freed in the order of their writes, and their files need little compaction.</summary>
    private void FlushNext()
    {
        for (var left = Math.Min(_last, Limits.SweptLeavesMax); left > 0; left--)
        {
            _swept = (_swept % _last) + 1;
            if (_leaves[_swept].Deltas.Count > 0)
            {
                Flush(ref Own(_swept));
                return;
            }
        }
    }

    private void Flush(ref KeyLeaf leaf)
    {
        if (leaf.Bytes is not null)
        {
            // It is written when it is evicted.
            FreeBlock(ref leaf);
            return;
        }

        byte[] content;
        try
        {
            content = Load(leaf);
        }
        catch (IOException)
        {
            // The file reports its damage. The machine can continue until it needs this leaf.
            _isDamaged = true;
            return;
        }

        FreeBlock(ref leaf);
        Write(ref leaf, content.AsSpan(0, leaf.Used));
        _pages.Return(content);
    }

    private byte[] Load(in KeyLeaf leaf)
    {
        var block = cold.Read(leaf.Block);
        var content = _pages.Rent(leaf.Used);
        Invariant.Check(leaf.Deltas.Apply(block, content, _buffer.Cells) == leaf.Used);
        return content;
    }

    private void Write(ref KeyLeaf leaf, ReadOnlySpan<byte> content)
    {
        Invariant.Check(leaf is { Block: 0, Deltas.Count: 0 });
        leaf.Block = cold.Add(content);
        leaf.Filter = default;
        leaf.Filter.Add(content);

        // At level 1, a command can expire millions of keys. It must not fill the disk with old leaves.
        cold.Compact();
    }

    /// <summary>Gives a leaf new memory. The old one keeps its content until more is rented.</summary>
    private void Hold(int number, byte[] bytes)
    {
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
            leaf.Deltas.Clear(_buffer.Cells);
        }
    }
}
