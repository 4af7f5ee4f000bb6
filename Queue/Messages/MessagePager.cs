using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>
/// Swaps pages of messages out to the <see cref="ColdStore"/> and back in. For the LRU order, a page counts as used when it is closed
/// (takes no more messages), loaded or compacted. Invariant: a page is either in memory or on disk, and is in the LRU list only while it is
/// in memory.
/// </summary>
/// <param name="cold">Stores the evicted pages.</param>
/// <param name="bytesMax">Returns the bytes of memory that the pages in the LRU list may take.</param>
/// <param name="passBytesMax">Returns the bytes that they may take during a pass over all messages.</param>
internal sealed class MessagePager(ColdStore cold, Func<long> bytesMax, Func<long> passBytesMax)
{
    private readonly PageCache<int> _pages = new();
    private readonly PagedArray<ColdPage> _cold = new(0);
    private byte[] _image = [];

    /// <summary>The number of pages on disk.</summary>
    public int Count { get; private set; }

    /// <summary>The number of the page to evict next; 0 if the pages in the LRU list fit in memory.</summary>
    public int Victim => _pages.Bytes > 0 && _pages.Bytes > bytesMax() ? _pages.Oldest : 0;

    /// <summary>Whether the pages in the LRU list take too much memory even for a pass over all messages.</summary>
    public bool IsOverfull => _pages.Bytes > 0 && _pages.Bytes > passBytesMax();

    /// <summary>
    /// Puts a page into the LRU list as the most recently used. The last page of a queue and the pages that index a packed queue's blocks
    /// are never evicted.
    /// </summary>
    public void Offer(int number, MessagePage page)
    {
        Withdraw(page);
        if (cold.HasFiles && page is { IsClosed: true, Queue: > 0 })
        {
            _pages.Add(ref page.LruHandle, number, page.Bytes);
        }
    }

    public void Withdraw(MessagePage page) => _pages.Remove(ref page.LruHandle);

    /// <summary>
    /// Takes a page off the LRU list, and stores a copy of it on disk unless it must stay in memory. Returns whether it was stored.
    /// </summary>
    public bool TryEvict(int number, MessagePage page)
    {
        Withdraw(page);
        if (IsPinned(page))
        {
            return false;
        }

        ref var stored = ref _cold.OwnOrGrow(number);
        Invariant.Check(stored.Block == 0);
        _image = _image.Length < page.Bytes ? new byte[page.Bytes] : _image;
        stored = new(page.First, page.Queue, cold.Add(_image.AsSpan(0, page.Save(_image))));
        Count++;
        return true;
    }

    /// <summary>The queue of a page that is on disk; null if the page is not there.</summary>
    public int? QueueOf(int number) => number < _cold.Length && _cold[number].Block != 0 ? _cold[number].Queue : null;

    /// <summary>Prefetches a page that is on disk. Returns whether it can be loaded without a wait.</summary>
    public bool Prefetch(int number) => cold.Prefetch(_cold[number].Block);

    /// <summary>Loads an evicted page from the disk into an empty page object.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public void Load(int number, MessagePage into, int epoch)
    {
        var stored = _cold[number];
        Invariant.Check(stored.Block != 0);
        into.Load(stored, cold.Read(stored.Block), epoch);
        cold.Free(stored.Block);
        (_cold.Own(number), Count) = (default, Count - 1);
        Offer(number, into);
    }

    /// <summary>Returns a copy of the table of evicted pages, which any thread can read until <see cref="Release"/>.</summary>
    public PagedArray<ColdPage> Freeze() => _cold.Freeze();

    public void Release() => _cold.Release();

    /// <summary>
    /// Whether a page must stay in memory. Timers and message groups access their messages at random, so pages with such messages stay,
    /// unless they are mostly empty.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool IsPinned(MessagePage page)
    {
        var isDense = page.IsWhole || page.Bytes <= page.Count * Limits.PageBytesPerMessage;
        for (var i = isDense ? page.FindFrom(0) : -1; i >= 0; i = page.FindFrom(i + 1))
        {
            if (page.DueOf(i) > 0 || page.ReadLink(i).Group > 0)
            {
                return true;
            }
        }

        return false;
    }
}
