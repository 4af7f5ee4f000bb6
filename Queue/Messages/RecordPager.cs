using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>
/// Keeps the recently used pages of all <see cref="RecordSet"/>s in memory, and swaps the others out to the <see cref="ColdStore"/>. Each
/// replica decides that alone. Invariant: a page is in the LRU list exactly while it has bytes in memory.
/// </summary>
/// <param name="cold">Stores the evicted pages.</param>
/// <param name="bytesMax">Returns the bytes of memory that the pages may take.</param>
internal sealed class RecordPager(ColdStore cold, Func<long> bytesMax)
{
    private readonly PageCache<RecordPage> _cached = new();

    /// <summary>The number of pages, in memory or on disk.</summary>
    public int Count { get; private set; }

    public long CachedBytes => _cached.Bytes;

    public RecordPage Create(ulong first)
    {
        Count++;
        return new() { First = first };
    }

    public void Delete(RecordPage page)
    {
        Count--;
        _cached.Remove(ref page.LruHandle);
        FreeBlock(page);
    }

    /// <summary>The entries of a page. Valid until a page is changed.</summary>
    /// <exception cref="IOException">The page cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> Read(RecordPage page)
    {
        if (page is { Bytes: null, Length: > 0 })
        {
            Cache(page, cold.Read(page.Block).ToArray());
        }

        _cached.Touch(page.LruHandle);
        return page.Bytes.AsSpan(0, page.Length);
    }

    /// <summary>Replaces a range of a page by room for other bytes, which the caller fills at once.</summary>
    /// <exception cref="IOException">The page cannot be read from the disk.</exception>
    public Span<byte> Splice(RecordPage page, int start, int removed, int added)
    {
        var old = Read(page);
        var length = page.Length - removed + added;
        if (page.IsShared || page.Bytes is null || page.Bytes.Length < length)
        {
            var bytes = new byte[Math.Max(length, Math.Min(2 * length, Limits.RecordPageBytes))];
            old[..start].CopyTo(bytes);
            Cache(page, bytes);
        }

        old[(start + removed)..].CopyTo(page.Bytes.AsSpan(start + added));
        page.Length = length;
        FreeBlock(page);
        return page.Bytes.AsSpan(start, added);
    }

    private void Cache(RecordPage page, byte[] bytes)
    {
        _cached.Remove(ref page.LruHandle);
        while (cold.HasFiles && _cached.Bytes + bytes.Length > bytesMax() && _cached.Oldest is { } oldest)
        {
            Evict(oldest);
        }

        page.Bytes = bytes;
        page.IsShared = false;
        _cached.Add(ref page.LruHandle, page, bytes.Length);
    }

    private void Evict(RecordPage page)
    {
        Invariant.Check(page is { Bytes: not null, Length: > 0 });
        if (page.Block == 0)
        {
            page.Block = cold.Add(page.Bytes.AsSpan(0, page.Length));
        }

        page.Bytes = null;
        _cached.Remove(ref page.LruHandle);
    }

    private void FreeBlock(RecordPage page)
    {
        if (page.Block != 0)
        {
            cold.Free(page.Block);
            page.Block = 0;
        }
    }
}
