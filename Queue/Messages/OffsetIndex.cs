using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// Finds a queue's messages by offset, in a ring of pages from the oldest live offset to the newest. Empty pages are released, so an old
/// message that is followed by millions of acked ones costs four bytes for each page of acked messages. Invariant: the first page of the
/// ring is never empty, except when it is the only one.
/// </summary>
internal sealed class OffsetIndex(MessageStore messages, int queue)
{
    private const int PageLength = MessagePage.Length;

    /// <summary>The numbers of the pages; 0 for an empty one.</summary>
    private int[] _ring = new int[4];
    private ulong _firstPage;
    private int _pages;

    /// <summary>Adds a message. Offsets must be ascending.</summary>
    /// <returns>Its slot.</returns>
    public int Add(ulong offset) => messages.Add(OpenPage(offset), (int)(offset % PageLength));

    /// <summary>Adds messages at consecutive offsets, as far as the page of the first one reaches.</summary>
    /// <param name="offset">The offset of the first.</param>
    /// <param name="most">The maximum number of messages to add.</param>
    /// <param name="slot">The slot of the first. The others follow it.</param>
    /// <returns>The added messages, at least one. Their fields are all zero.</returns>
    public Span<Message> Add(ulong offset, int most, out int slot)
    {
        var index = (int)(offset % PageLength);
        slot = (OpenPage(offset) * PageLength) + index;
        return messages.AddRange(slot, Math.Min(most, PageLength - index));
    }

    /// <summary>The first offset of the oldest message's page, or <paramref name="next"/> if the queue is empty.</summary>
    public ulong Oldest(ulong next) => _pages == 0 || PageAt(_firstPage) == 0 ? next : _firstPage * PageLength;

    /// <summary>The slot (the number in the message store) of the message at <paramref name="offset"/>, or 0.</summary>
    public int Find(ulong offset)
    {
        var number = offset / PageLength;
        var page = number < _firstPage || number - _firstPage >= (ulong)_pages ? 0 : PageAt(number);
        var slot = (page * PageLength) + (int)(offset % PageLength);
        return page == 0 || messages.Read(slot).State == MessageState.None ? 0 : slot;
    }

    /// <summary>The slot of the first message at or after <paramref name="offset"/>, or 0.</summary>
    public int FindFrom(ulong offset)
    {
        offset = Math.Max(offset, _firstPage * PageLength);
        var start = (int)(offset % PageLength);
        for (var number = offset / PageLength; number - _firstPage < (ulong)_pages; number++, start = 0)
        {
            if (PageAt(number) is not 0 and var page && messages.FindFrom(page, start) is not 0 and var slot)
            {
                return slot;
            }
        }

        return 0;
    }

    /// <summary>The slot of the message after another one, or 0.</summary>
    public int After(int slot) => FindFrom(messages.OffsetOf(slot) + 1);

    /// <summary>Estimates the bytes of memory that the pages take, from a sample of at most the given number of pages.</summary>
    public long Measure(ulong samplesMax)
    {
        var (step, bytes) = (1 + ((ulong)_pages / samplesMax), 0L);
        for (var i = step / 2; i < (ulong)_pages; i += step)
        {
            bytes += PageAt(_firstPage + i) is not 0 and var page ? messages.BytesOf(page) * (long)step : 0;
        }

        return bytes;
    }

    /// <summary>Removes the message in a slot from the message store, and forgets its page if that is now empty.</summary>
    public void Remove(int slot)
    {
        var number = messages.OffsetOf(slot) / PageLength;
        Invariant.Check(PageAt(number) == slot / PageLength);
        if (!messages.Remove(slot))
        {
            return;
        }

        PageAt(number) = 0;
        while (_pages > 1 && PageAt(_firstPage) == 0)
        {
            _firstPage++;
            _pages--;
        }
    }

    private ref int PageAt(ulong number) => ref _ring[number & (ulong)(_ring.Length - 1)];

    /// <summary>Returns the message store's number of the page for a new offset, and begins that page if necessary.</summary>
    private int OpenPage(ulong offset)
    {
        var number = offset / PageLength;
        if (_pages == 0 || (_pages == 1 && PageAt(_firstPage) == 0))
        {
            _firstPage = number;
            _pages = 0;
        }

        Invariant.Check(number >= _firstPage);
        if (number - _firstPage >= (ulong)_pages)
        {
            Extend(number);
        }

        ref var page = ref PageAt(number);
        page = page == 0 ? messages.BeginPage(queue, number * PageLength) : page;
        return page;
    }

    private void Extend(ulong number)
    {
        if (_pages > 0 && PageAt(_firstPage + (uint)_pages - 1) is not 0 and var last)
        {
            messages.ClosePage(last);
        }

        var pages = number - _firstPage + 1;
        if (pages > (ulong)_ring.Length)
        {
            Grow(pages);
        }

        _pages = (int)pages;
    }

    private void Grow(ulong pages)
    {
        var old = _ring;
        _ring = new int[BitOperations.RoundUpToPowerOf2(pages)];
        for (var i = 0UL; i < (ulong)_pages; i++)
        {
            PageAt(_firstPage + i) = old[(_firstPage + i) & (ulong)(old.Length - 1)];
        }
    }
}
