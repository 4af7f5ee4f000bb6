using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// An array with copy-on-write pages. Any thread can read a frozen copy while the original changes. After a freeze, the first change copies
/// the list of pages, and the first change of each page copies that page. Other changes cost one comparison more than in a plain array.
/// Invariant: while a frozen copy is held, no page that it shares is written.
/// </summary>
internal sealed class PagedArray<T>
{
    public const int PageLength = 1 << PageLog;
    private const int PageLog = 8;

    private readonly PageOwner _owner;
    private Page[] _pages;
    private int _pagesEpoch = 1;

    /// <param name="length">The initial number of elements, a multiple of <c>PageLength</c>.</param>
    public PagedArray(int length)
    {
        (_owner, _pages) = (new PageOwner(), []);
        Grow(length);
    }

    private PagedArray(Page[] pages) => (_owner, _pages) = (new PageOwner(), pages);

    public int Length => _pages.Length << PageLog;

    /// <summary>An element, for reading.</summary>
    public ref readonly T this[int place] => ref _pages[place >> PageLog].Items[place & (PageLength - 1)];

    /// <summary>An element, for writing. The reference is valid until the next freeze.</summary>
    public ref T Own(int place)
    {
        var page = _pages[place >> PageLog];
        if (_owner.IsShared(page.Epoch))
        {
            if (_owner.IsShared(_pagesEpoch))
            {
                (_pages, _pagesEpoch) = ([.. _pages], _owner.Epoch);
            }

            _pages[place >> PageLog] = page = new Page([.. page.Items], _owner.Epoch);
        }

        return ref page.Items[place & (PageLength - 1)];
    }

    /// <summary>
    /// Like <see cref="Own"/>, but grows the array if the index is beyond its end. It grows by an eighth at a time, so that little memory
    /// is unused.
    /// </summary>
    public ref T OwnOrGrow(int place)
    {
        while (place >= Length)
        {
            Grow(Length + Math.Max(PageLength, Length / 8 / PageLength * PageLength));
        }

        return ref Own(place);
    }

    /// <summary>Appends cleared pages until the array has <c>length</c> elements.</summary>
    public void Grow(int length)
    {
        Invariant.Check(length % PageLength == 0 && length >= Length);
        var before = _pages.Length;
        Array.Resize(ref _pages, length >> PageLog);
        for (var i = before; i < _pages.Length; i++)
        {
            _pages[i] = new Page(new T[PageLength], _owner.Epoch);
        }
    }

    /// <summary>Returns a copy that can be read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public PagedArray<T> Freeze()
    {
        _owner.Freeze();
        return new(_pages);
    }

    /// <summary>Ends the use of the frozen copy.</summary>
    public void Release() => _owner.Release();

    private sealed class Page(T[] items, int epoch)
    {
        public readonly T[] Items = items;
        public readonly int Epoch = epoch;
    }
}
