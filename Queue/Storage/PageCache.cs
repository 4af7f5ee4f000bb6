using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// The LRU list and buffer pool behind the caches of payload chunks, key leaves and message pages. It orders the pages in memory by use,
/// sums their sizes, and reuses their buffers. The owner writes pages back, and stores each page's handle, which is 0 while it is not
/// listed. All operations take constant time, and only growth allocates. Invariant: the listed entries form a ring with entry 0, whose item
/// is the default value.
/// </summary>
/// <param name="bufferBytes">The size of the buffers that are reused; 0 if the pages have memory of their own.</param>
internal sealed class PageCache<T>(int bufferBytes = 0)
{
    /// <summary>The maximum number of unused buffers that are kept for reuse. Further ones are left to the garbage collector.</summary>
    private const int SpareMax = 4;

    /// <summary>The size in bytes from which a buffer is in the large object heap, where garbage stays until a full collection.</summary>
    private const int LargeBytesMin = 85_000;

    /// <summary>The maximum number of weak references to large buffers that were left to the garbage collector.</summary>
    private const int ReleasedMax = 1_024;

    private readonly Stack<byte[]> _spare = new(SpareMax);

    /// <summary>
    /// Weak references to large buffers beyond the spares. A queue that drops many old messages at once frees many buffers and soon needs
    /// as many, so those that were not collected yet are reused.
    /// </summary>
    private readonly Stack<WeakReference<byte[]>> _released = new();
    private Entry[] _entries = new Entry[1];
    private int _last;
    private int _free;
    private uint _additions;

    /// <summary>The sum of the sizes of the items.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes of the unused buffers that are kept for reuse.</summary>
    public long SpareBytes => (long)_spare.Count * bufferBytes;

    /// <summary>The least recently used item; the default value if there is none.</summary>
    public T? Oldest => After(0);

    /// <summary>The next more recently used item after the item with this handle; the default value if there is none.</summary>
    public T? After(int handle) => _entries[_entries[handle].Next].Item;

    /// <summary>Lists an item as the most recently used.</summary>
    public void Add(ref int handle, T item, int bytes)
    {
        Invariant.Check(handle == 0);
        handle = _free == 0 ? ++_last : _free;
        if (handle == _entries.Length)
        {
            Array.Resize(ref _entries, 2 * handle);
        }

        ref var entry = ref _entries[handle];
        (_free, entry.Item, entry.Bytes) = (entry.Next, item, bytes);
        (Bytes, _additions) = (Bytes + bytes, unchecked(_additions + 1));
        Append(handle);
    }

    /// <summary>
    /// Marks an item as the most recently used. Each item moves at most once between two additions to the cache, so a hit in a warm cache
    /// writes nothing.
    /// </summary>
    public void Touch(int handle)
    {
        if (handle != 0 && _entries[handle].Additions != _additions)
        {
            Unlink(handle);
            Append(handle);
        }
    }

    /// <summary>Removes an item, if it is listed.</summary>
    public void Remove(ref int handle)
    {
        if (handle != 0)
        {
            Unlink(handle);
            Bytes -= _entries[handle].Bytes;
            _entries[handle] = new Entry { Next = _free };
            (_free, handle) = (handle, 0);
        }
    }

    /// <summary>
    /// Returns a buffer with at least <c>bytes</c> bytes, and no smaller than the reused buffers. Its content is undefined.
    /// </summary>
    public byte[] Rent(int bytes) =>
        bytes <= bufferBytes && TakeSpare() is { } spare ? spare : LargeArrays.Allocate(Math.Max(bufferBytes, bytes));

    /// <summary>Takes back a buffer that no frozen copy and no write uses. It keeps its content until the next <see cref="Rent"/>.</summary>
    /// <param name="buffer">The buffer.</param>
    /// <param name="sharers">The number of caches that share the limit of spare buffers.</param>
    public void Return(byte[] buffer, int sharers = 1)
    {
        Invariant.Check(!_spare.Contains(buffer));
        if (buffer.Length == bufferBytes && _spare.Count < Math.Max(1, SpareMax / sharers))
        {
            _spare.Push(buffer);
        }
        else if (buffer.Length == bufferBytes && bufferBytes >= LargeBytesMin && _released.Count < ReleasedMax)
        {
            _released.Push(new(buffer));
        }
    }

    /// <summary>Releases the spare buffers.</summary>
    public void Trim() => _spare.Clear();

    private byte[]? TakeSpare()
    {
        // Spares are taken before weakly held buffers, so that SpareBytes does not depend on the garbage collector.
        if (_spare.TryPop(out var spare))
        {
            return spare;
        }

        while (_released.TryPop(out var released))
        {
            if (released.TryGetTarget(out var buffer))
            {
                return buffer;
            }
        }

        return null;
    }

    private void Append(int handle)
    {
        ref var entry = ref _entries[handle];
        (entry.Previous, entry.Next, entry.Additions) = (_entries[0].Previous, 0, _additions);
        _entries[entry.Previous].Next = _entries[0].Previous = handle;
    }

    private void Unlink(int handle)
    {
        var (previous, next) = (_entries[handle].Previous, _entries[handle].Next);
        (_entries[previous].Next, _entries[next].Previous) = (next, previous);
    }

    private struct Entry
    {
        public T? Item;
        public int Bytes;
        public int Previous;

        /// <summary>The next entry of the ring, or the next free one.</summary>
        public int Next;

        /// <summary>The cache's count of additions when this entry last moved to the most recently used end.</summary>
        public uint Additions;
    }
}
