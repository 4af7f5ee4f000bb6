using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>A FIFO queue with access by index. It grows by adding pages, and so never copies its items.</summary>
internal sealed class PagedQueue<T>
    where T : unmanaged
{
    private const int PageItems = 256;

    private readonly List<T[]> _pages = [];
    private T[]? _spare;

    /// <summary>The place of the oldest item. Invariant: it is in the first page.</summary>
    private int _first;

    public int Count { get; private set; }

    /// <summary>An item, counted from the oldest.</summary>
    public ref T this[int index] => ref _pages[(_first + index) / PageItems][(_first + index) % PageItems];

    public void Enqueue(in T item)
    {
        if (_first + Count == _pages.Count * PageItems)
        {
            _pages.Add(_spare ?? new T[PageItems]);
            _spare = null;
        }

        this[Count++] = item;
    }

    public T Dequeue()
    {
        Invariant.Check(Count > 0);
        var item = this[0];
        Count--;
        if (++_first == PageItems)
        {
            _spare = _pages[0];
            _pages.RemoveAt(0);
            _first = 0;
        }

        return item;
    }
}
