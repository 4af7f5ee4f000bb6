using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>
/// Decides which pages of messages are in memory. Pages that can leave wait in a line, and the first ones leave when the
/// line takes too much memory. Invariant: a page is in the line only while it is in memory.
/// </summary>
/// <param name="cold">Stores the others.</param>
/// <param name="bytesMax">Returns the memory that the line can take.</param>
internal sealed class PageCache(ColdStore cold, Func<long> bytesMax)
{
    private readonly LinkedList<(int Number, int Bytes)> _line = [];
    private readonly PagedArray<ColdPage> _cold = new(0);
    private byte[] _image = [];
    private long _lineBytes;

    /// <summary>The number of pages on disk.</summary>
    public int Count { get; private set; }

    /// <summary>The number of the page that should leave next; 0 if the line fits.</summary>
    public int Excess => _lineBytes > 0 && _lineBytes > bytesMax() ? _line.First!.Value.Number : 0;

    /// <summary>Puts a page at the end of the line. The last page of a queue and those of blocks are used too often.</summary>
    public void Offer(int number, MessagePage page)
    {
        Withdraw(page);
        if (cold.HasFiles && page is { IsClosed: true, Queue: > 0 })
        {
            page.Node.Value = (number, page.Bytes);
            _line.AddLast(page.Node);
            _lineBytes += page.Bytes;
        }
    }

    public void Withdraw(MessagePage page)
    {
        if (page.Node.List is not null)
        {
            _line.Remove(page.Node);
            _lineBytes -= page.Node.Value.Bytes;
            Invariant.Check(_lineBytes >= 0);
        }
    }

    /// <summary>Stores a copy of a page that leaves memory.</summary>
    public void Store(int number, MessagePage page)
    {
        while (number >= _cold.Length)
        {
            _cold.Extend();
        }

        Invariant.Check(_cold[number].Block == 0 && page.Node.List is null);
        _image = _image.Length < page.Bytes ? new byte[page.Bytes] : _image;
        _cold.Own(number) = new(page.First, page.Queue, cold.Add(_image.AsSpan(0, page.Save(_image))));
        Count++;
    }

    /// <summary>Takes a page back into an empty one.</summary>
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

    /// <summary>Returns a copy of what is on disk that any thread can read until <see cref="Release"/>.</summary>
    public PagedArray<ColdPage> Freeze() => _cold.Freeze();

    public void Release() => _cold.Release();
}
