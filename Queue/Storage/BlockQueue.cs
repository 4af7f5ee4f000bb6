using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// Stores blocks of bytes that are freed in the order in which they were stored. They lie one after another in pages, so storing one
/// needs no search, and freeing it does not touch its bytes. A page is released when a block of a later page is freed, or when the
/// queue becomes empty.
/// </summary>
/// <remarks>
/// Full-sized pages are native memory. The history of keys grows for the first hundred thousand puts after a start, and in managed pages
/// each of them would allocate its value, which the application's garbage collector then copies from generation to generation.
/// </remarks>
internal sealed class BlockQueue
{
    /// <summary>The first pages are small, because a node can have thousands of these queues.</summary>
    private const int PageBytesMin = 1 << 10;
    private const int PageBytesMax = NativePage.Bytes;

    private readonly List<Page> _pages = [];

    // A full-sized page that waits for its next use, so that a steady stream needs no new one.
    private Page? _spare;

    // The number of the oldest page. Numbers wrap around.
    private int _first;

    // The end of the last block in the newest page.
    private int _end;

    /// <summary>Bytes of memory that the pages take, used or not.</summary>
    public long BytesHeld { get; private set; }

    /// <summary>The bytes of the blocks.</summary>
    public long BytesUsed { get; private set; }

    /// <summary>Stores a copy of some bytes until <see cref="FreeOldest"/>.</summary>
    public Block Store(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return Block.Empty;
        }

        if (_pages.Count == 0 || bytes.Length > _pages[^1].Length - _end)
        {
            _pages.Add(TakePage(bytes.Length));
            _end = 0;
        }

        var block = new Block(unchecked(_first + _pages.Count - 1), _end, bytes.Length);
        bytes.CopyTo(_pages[^1].Span[_end..]);
        _end += bytes.Length;
        BytesUsed += bytes.Length;
        return block;
    }

    /// <summary>The stored bytes, valid until the block is freed.</summary>
    public ReadOnlySpan<byte> Read(in Block block) =>
        block.Length == 0 ? [] : _pages[unchecked(block.Chunk - _first)].Span.Slice(block.Start, block.Length);

    /// <summary>Frees a block. All that were stored before it must have been freed.</summary>
    public void FreeOldest(in Block block)
    {
        if (block.Length == 0)
        {
            return;
        }

        BytesUsed -= block.Length;
        Invariant.Check(BytesUsed >= 0);
        var unused = BytesUsed == 0 ? _pages.Count : unchecked(block.Chunk - _first);
        for (var i = 0; i < unused; i++)
        {
            if (_spare is null && _pages[i].Length == PageBytesMax)
            {
                _spare = _pages[i];
            }
            else
            {
                Release(_pages[i]);
            }
        }

        _pages.RemoveRange(0, unused);
        _first = unchecked(_first + unused);
        if (BytesUsed == 0 && _spare is { } spare)
        {
            Release(spare);
            _spare = null;
        }
    }

    private Page TakePage(int bytesMin)
    {
        if (_spare is { } spare && bytesMin <= spare.Length)
        {
            _spare = null;
            return spare;
        }

        var bytes = Math.Max(bytesMin, (int)Math.Clamp(BytesUsed, PageBytesMin, PageBytesMax));
        var page = bytes == PageBytesMax ? new Page(null, new()) : new Page(ByteArrays.Rent(bytes), null);
        BytesHeld += page.Length;
        return page;
    }

    private void Release(Page page)
    {
        BytesHeld -= page.Length;
        page.Native?.Dispose();
        if (page.Pooled is { } array)
        {
            ByteArrays.Return(array);
        }
    }

    /// <summary>Either a pooled array or native memory.</summary>
    private readonly record struct Page(byte[]? Pooled, NativePage? Native)
    {
        public int Length => Pooled?.Length ?? NativePage.Bytes;

        public Span<byte> Span => Native is null ? Pooled.AsSpan() : Native.Span;
    }
}
