using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// A list that grows at its end and shrinks at its start. Invariant: no element of a backing array is written twice. So a copy of this
/// struct is a frozen copy of the list, which any thread can read.
/// </summary>
internal struct AppendList<T>
{
    private T[]? _items;
    private int _start;

    public int Count { readonly get; private set; }

    public readonly ReadOnlySpan<T> Items => _items.AsSpan(_start, Count);

    public void Add(T item) => Extend(1)[0] = item;

    /// <summary>Appends <c>count</c> elements and returns them. The caller must fill them before the list is copied.</summary>
    public Span<T> Extend(int count)
    {
        if (_start + Count + count > (_items?.Length ?? 0))
        {
            var larger = new T[Count + Math.Max(count, Count / 2)];
            Items.CopyTo(larger);
            (_items, _start) = (larger, 0);
        }

        Count += count;
        return _items.AsSpan(_start + Count - count, count);
    }

    public void RemoveFirst(int count)
    {
        Invariant.Check(count <= Count);
        Count -= count;
        (_items, _start) = Count == 0 ? (null, 0) : (_items, _start + count);
    }
}
