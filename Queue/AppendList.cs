using System.Numerics;
using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// A list that grows at its end and shrinks at its start. Invariant: no place of an array is written twice, except after
/// <see cref="Reuse"/>. So a copy of this struct is a frozen copy of the list, which any thread can read.
/// </summary>
internal struct AppendList<T>
{
    /// <summary>
    /// Arrays of this size live for seconds or minutes. Among other objects, their holes would take more memory than the arrays in use.
    /// The pinned heap fills holes (decision 0516).
    /// </summary>
    private const int PinnedBytesMin = 512;

    /// <summary>Larger arrays are few, and would waste much if they were rounded up.</summary>
    private const int PinnedBytesMax = 64 << 10;

    /// <summary>What the runtime puts in front of the items of an array.</summary>
    private const int HeaderBytes = 24;

    private T[]? _items;
    private int _start;

    public int Count { readonly get; private set; }

    public readonly ReadOnlySpan<T> Items => _items.AsSpan(_start, Count);

    public void Add(T item) => Extend(1)[0] = item;

    /// <summary>Appends places, which the caller must fill before the list is copied.</summary>
    /// <param name="count">Their number.</param>
    /// <param name="capacity">The length of a new array; 0 for little more than is needed, and null for half as much again.</param>
    public Span<T> Extend(int count, int? capacity = null)
    {
        if (_start + Count + count > (_items?.Length ?? 0))
        {
            var larger = Allocate(Math.Max(Count + count, capacity ?? (Count + (Count / 2))), isExact: capacity > 0);
            Items.CopyTo(larger);
            (_items, _start) = (larger, 0);
        }

        Count += count;
        return _items.AsSpan(_start + Count - count, count);
    }

    /// <summary>Empties the list and keeps its array. No copy of the list may be in use.</summary>
    public void Reuse() => (_start, Count) = (0, 0);

    public void RemoveFirst(int count)
    {
        Invariant.Check(count <= Count);
        Count -= count;
        (_items, _start) = Count == 0 ? (null, 0) : (_items, _start + count);
    }

    /// <summary>The pinned heap has a list of holes for each power of two. An array of just that size needs no search in it.</summary>
    private static T[] Allocate(int length, bool isExact)
    {
        var bytes = HeaderBytes + ((long)length * Unsafe.SizeOf<T>());
        if (bytes is < PinnedBytesMin or > PinnedBytesMax)
        {
            return new T[length];
        }

        var rounded = ((int)BitOperations.RoundUpToPowerOf2((uint)bytes) - HeaderBytes) / Unsafe.SizeOf<T>();
        Invariant.Check(rounded >= length);
        return GC.AllocateUninitializedArray<T>(isExact ? length : rounded, pinned: true);
    }
}
