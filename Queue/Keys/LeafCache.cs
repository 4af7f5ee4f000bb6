using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// A write-back cache of the leaves of the <see cref="KeyTree"/>, by their numbers, which start at 1. A leaf that is on disk collects its
/// changes in memory as deltas, so that one write serves several. Invariant: a leaf is in the LRU list if and only if its content is in
/// memory.
/// </summary>
/// <param name="cold">Stores the evicted leaves.</param>
/// <param name="leafBytes">The usual size in bytes of a page, which is the content of one leaf.</param>
/// <param name="bytesMax">Returns the memory limit in bytes, above which leaves are evicted.</param>
internal sealed class LeafCache(ColdStore cold, int leafBytes, Func<long> bytesMax)
{
    private readonly PagedArray<KeyLeaf> _leaves = new(0);
    private readonly PageOwner _owner = new();
    private readonly PageCache<int> _pages = new(leafBytes);
    private readonly Stack<int> _free = new();
    private readonly WriteBuffer _buffer = new(leafBytes, bytesMax);
    private int _last;
    private int _version = 1;

    /// <summary>The position of the round-robin search for leaves with deltas.</summary>
    private int _swept;
    private bool _hasNewDelta;
    private bool _hasGrown;

    /// <summary>
    /// Whether a leaf's block was unreadable when its deltas were to be merged. From then on, no deltas are added to any leaf, and the
    /// write buffer is not drained.
    /// </summary>
    private bool _isDamaged;

    /// <summary>The maximum <see cref="KeyLeaf.Used"/> of a leaf, in bytes. Only a leaf with a single key may exceed it.</summary>
    public int Room => leafBytes - LeafPage.HeaderBytes;

    /// <summary>Bytes of the contents and deltas in memory.</summary>
    public long BytesHeld => _pages.Bytes + _buffer.BytesHeld;

    /// <summary>The bytes of memory that the leaves need even when their contents are on disk. The first leaf is not counted.</summary>
    public long BytesNeeded { get; private set; } = -Limits.LeafOverheadBytes;

    public ref readonly KeyLeaf this[int number] => ref _leaves[number];

    /// <summary>Returns a writable reference to a leaf, for changing its links and expiry times.</summary>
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
    public LeafPage Read(int number)
    {
        if (_leaves[number] is { Bytes: null, Used: > 0 })
        {
            Hold(number, Load(_leaves[number]));
            _buffer.CountRead(_last - _free.Count);
        }

        ref readonly var leaf = ref _leaves[number];
        _pages.Touch(leaf.LruHandle);
        return new(leaf.Bytes);
    }

    /// <summary>Prefetches a leaf for the next command, or protects it from eviction if it is in memory.</summary>
    public void Prefetch(int number)
    {
        _pages.Touch(_leaves[number].LruHandle);
        PrefetchBlock(_leaves[number]);
    }

    /// <summary>Prefetches the leaves that the given number of changes are likely to flush.</summary>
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

    /// <summary>Whether a leaf on disk has room for another entry, as a delta.</summary>
    public bool TakesDelta(int number, int entryLength) =>
        _leaves[number].Used + LeafPage.SizeOf(entryLength) <= Room && _buffer.Accepts(_leaves[number].Deltas, entryLength);

    /// <summary>Whether a leaf is only on disk, and its Bloom filter shows that it lacks <c>key</c>.</summary>
    public bool Lacks(int number, ReadOnlySpan<byte> key)
    {
        ref readonly var leaf = ref _leaves[number];
        return leaf.Bytes is null && leaf.Block != 0 && !leaf.Filter.Passes(key);
    }

    /// <summary>
    /// Adds a new key to a leaf on disk as a delta, without reading the leaf. Returns false if the leaf accepts no further delta.
    /// </summary>
    public bool TryInsert(int number, ReadOnlySpan<byte> entry)
    {
        ref var leaf = ref Own(number);
        var used = leaf.Used + LeafPage.SizeOf(entry.Length);
        if (!TryAddDelta(ref leaf, used, entry, isRemoval: false))
        {
            return false;
        }

        _buffer.CountChange();
        SetUsed(ref leaf, used);
        return true;
    }

    /// <summary>Inserts an entry at <c>index</c>, or replaces the entry there. The span must not point into this leaf.</summary>
    /// <exception cref="IOException">The leaf cannot be read from the disk.</exception>
    public void Put(int number, int index, bool isNew, ReadOnlySpan<byte> entry)
    {
        var page = Read(number);
        var used = _leaves[number].Used + (isNew ? LeafPage.SizeOf(entry.Length) : entry.Length - page[index].Length);
        if (page.Count == (isNew ? 0 : 1) && page.Bytes.Length != PageBytes(used))
        {
            Hold(number, _pages.Rent(PageBytes(used)));
            LeafWriter.Clear(_leaves[number].Bytes).Insert(0, entry);
        }
        else if (isNew)
        {
            Write(number).Insert(index, entry);
        }
        else
        {
            Write(number).Replace(index, entry);
        }

        NoteChange(ref Own(number), used, entry, isRemoval: false);
    }

    /// <summary>Removes the key at <c>index</c> from a leaf.</summary>
    /// <exception cref="IOException">The leaf cannot be read from the disk.</exception>
    public void Delete(int number, int index)
    {
        var entry = Read(number)[index];
        ref var leaf = ref Own(number);
        NoteChange(ref leaf, leaf.Used - LeafPage.SizeOf(entry.Length), entry.Key, isRemoval: true);
        if (leaf.Used == 0)
        {
            Drop(ref leaf);
        }
        else
        {
            Write(number).Remove(index);
        }
    }

    /// <summary>Moves the keys of leaf <c>from</c>, from index <c>start</c> on, to the end of leaf <c>to</c>.</summary>
    /// <exception cref="IOException">A leaf cannot be read from the disk.</exception>
    public void Move(int from, int start, int to)
    {
        var source = Read(from);
        var target = Read(to);
        var moved = 0;
        for (var i = start; i < source.Count; i++)
        {
            moved += LeafPage.SizeOf(source[i].Length);
        }

        Rebuild(to, _leaves[to].Used + moved, target, target.Count).Append(source, start, source.Count);
        _ = Rebuild(from, _leaves[from].Used - moved, source, start);
    }

    /// <summary>
    /// Evicts leaves and flushes deltas until the cache is within its budget. Returns at once unless the cache has grown.
    /// </summary>
    public void Shrink()
    {
        if (_hasGrown)
        {
            Evict();
        }
    }

    /// <summary>
    /// Like <see cref="Shrink"/>, and also flushes some leaves if the write buffer, which holds the deltas, must be emptied.
    /// </summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Compact()
    {
        _buffer.Measure();
        var left = Limits.DrainedLeavesMax;
        for (; left > 0 && !_isDamaged && _buffer.NeedsDrain; left--)
        {
            FlushNext();
            _buffer.Trim();
        }

        Evict();
        return left == 0;
    }

    /// <summary>
    /// Returns the current version and starts the next one. So a leaf has a higher version than the result only if it changes later.
    /// </summary>
    public int EndVersion() => _version++;

    /// <summary>Returns a copy that another thread can read until <see cref="Release"/>.</summary>
    public FrozenLeaves Freeze()
    {
        _owner.Freeze();
        return new(_leaves.Freeze(), _buffer.Freeze(), EndVersion());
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

    private int PageBytes(int used) => Math.Max(leafBytes, LeafPage.HeaderBytes + used);

    /// <summary>Opens a leaf that is in memory for a change. A page that a frozen copy reads is copied first.</summary>
    private LeafWriter Write(int number)
    {
        if (_leaves[number] is { Bytes: { } shared } leaf && _owner.IsShared(leaf.Epoch))
        {
            Hold(number, _pages.Rent(shared.Length));
            return LeafWriter.Copy(new(shared), _leaves[number].Bytes);
        }

        return new(_leaves[number].Bytes);
    }

    /// <summary>
    /// Gives a leaf a new page with room for <c>used</c> bytes, and copies the first <c>count</c> keys of the old page into it.
    /// </summary>
    private LeafWriter Rebuild(int number, int used, LeafPage old, int count)
    {
        ref var leaf = ref Own(number);
        FreeBlock(ref leaf);
        SetUsed(ref leaf, used);
        if (used == 0)
        {
            Drop(ref leaf);
            return default;
        }

        Hold(number, _pages.Rent(PageBytes(used)));
        var writer = LeafWriter.Clear(leaf.Bytes);
        writer.Append(old, 0, count);
        return writer;
    }

    /// <summary>
    /// Records a change of a leaf in memory, and its new size. If the leaf has a block on disk, the change is added as a delta. If that
    /// fails, the outdated block is freed.
    /// </summary>
    private void NoteChange(ref KeyLeaf leaf, int used, ReadOnlySpan<byte> change, bool isRemoval)
    {
        if (leaf.Block != 0)
        {
            _buffer.CountChange();
            if (!TryAddDelta(ref leaf, used, change, isRemoval))
            {
                FreeBlock(ref leaf);
            }
        }

        SetUsed(ref leaf, used);
    }

    /// <summary>Each change of a leaf's keys must pass here, also one that keeps its size. Otherwise, a snapshot would miss it.</summary>
    private void SetUsed(ref KeyLeaf leaf, int used)
    {
        leaf.Used = used;
        leaf.Version = _version;
    }

    private bool TryAddDelta(ref KeyLeaf leaf, int used, ReadOnlySpan<byte> change, bool isRemoval)
    {
        Invariant.Check(leaf.Block != 0);
        if (_isDamaged || used == 0 || Math.Max(leaf.Used, used) > Room || !_buffer.Accepts(leaf.Deltas, change.Length))
        {
            return false;
        }

        leaf.Deltas.Add(change, isRemoval, _buffer.Cells);
        if (!isRemoval)
        {
            leaf.Filter.Add(new KeyEntry(change).Key);
        }

        _hasNewDelta = _hasGrown = true;
        return true;
    }

    private void Evict()
    {
        if (_hasNewDelta && _buffer.NeedsFlush)
        {
            FlushNext();
        }

        _hasNewDelta = _hasGrown = false;
        while (_pages.Bytes > leafBytes && cold.HasFiles && _pages.Bytes > _buffer.BytesLeft)
        {
            var number = _pages.Oldest;
            if (_leaves[number] is { Block: 0, Used: > 0 })
            {
                var writer = Write(number);
                Store(ref Own(number), writer);
            }
            else
            {
                Drop(ref Own(number));
            }
        }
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
            // The page in memory already has the deltas. It gets a new block when it is evicted.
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
            // The damage has been reported by the file's store. The replica can continue until a command needs this leaf.
            _isDamaged = true;
            return;
        }

        FreeBlock(ref leaf);
        Store(ref leaf, new(content));
        _pages.Return(content);
    }

    private byte[] Load(in KeyLeaf leaf)
    {
        var block = cold.Read(leaf.Block);
        var content = _pages.Rent(PageBytes(leaf.Used));
        leaf.Deltas.Apply(block, content, _buffer.Cells);
        return content;
    }

    /// <summary>Writes a leaf to a new block. Packing destroys its page, so the leaf leaves memory.</summary>
    private void Store(ref KeyLeaf leaf, LeafWriter page)
    {
        Invariant.Check(leaf is { Block: 0, Deltas.Count: 0 });
        var block = page.Pack(leaf.Used);
        leaf.Block = cold.Add(block);
        leaf.Filter = default;
        foreach (var entry in new LeafPage(block))
        {
            leaf.Filter.Add(entry.Key);
        }

        Drop(ref leaf);

        // At cluster level 1, one command can expire millions of keys. Compacting here keeps their obsolete blocks from filling the disk.
        cold.Compact();
    }

    /// <summary>Gives a leaf a new page. The old page stays readable until the next one is rented.</summary>
    private void Hold(int number, byte[] bytes)
    {
        ref var leaf = ref Own(number);
        Drop(ref leaf);
        (leaf.Bytes, leaf.Epoch) = (bytes, _owner.Epoch);
        _pages.Add(ref leaf.LruHandle, number, bytes.Length);
        _buffer.Measure();
        _hasGrown = true;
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
