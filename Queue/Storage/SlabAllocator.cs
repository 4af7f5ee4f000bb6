using System.Numerics;
using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// Allocates cells of one size from large pages, for <see cref="CellList"/>s. Any free cell fits any list, so memory does not fragment, and
/// the garbage collector has no work for a list. Invariant: a cell that a frozen copy can read is not taken again.
/// </summary>
/// <param name="cellBytes">Bytes of a cell, a power of two.</param>
internal sealed class SlabAllocator(int cellBytes)
{
    /// <summary>
    /// The base 2 logarithm of a page's size. Large pages are few, so their headers stay in the processor's cache. The first page grows up
    /// to this size.
    /// </summary>
    private const int PageLog = 20;
    private const int PageBytes = 1 << PageLog;

    private readonly PageOwner _owner = new();
    private readonly Stack<int> _free = new();
    private readonly Stack<int> _retired = new();
    private List<byte[]> _pages =
    [
        [],
    ];
    private Link[] _links = [];
    private int _count;

    public int CellBytes => cellBytes;

    /// <summary>Bytes of all cells, also free ones.</summary>
    public long Bytes => (long)_count * cellBytes;

    /// <summary>Bytes of the cells that a list or a frozen copy uses.</summary>
    public long BytesUsed => (long)(_count - _free.Count) * cellBytes;

    /// <summary>The bytes of a cell. Valid until the next one is taken.</summary>
    public Span<byte> this[int cell] =>
        _pages[(int)(((long)cell * cellBytes) >> PageLog)].AsSpan(unchecked(cell * cellBytes) & (PageBytes - 1), cellBytes);

    /// <summary>The cell after another one in its list. Undefined for the last one.</summary>
    public ref int Next(int cell) => ref _links[cell].Next;

    /// <summary>Returns a cell with undefined bytes.</summary>
    public int Take()
    {
        var cell = _free.TryPop(out var free) ? free : Extend();
        _links[cell].Epoch = _owner.Epoch;
        return cell;
    }

    /// <summary>Frees a cell. Freeing the last cell in use releases all pages but the first.</summary>
    public void Free(int cell)
    {
        (_owner.IsShared(_links[cell].Epoch) ? _retired : _free).Push(cell);
        Invariant.Check(_free.Count + _retired.Count <= _count);
        Trim();
    }

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public SlabAllocator Freeze()
    {
        _owner.Freeze();
        return new(cellBytes) { _pages = [.. _pages], _links = _links };
    }

    public void Release()
    {
        _owner.Release();
        while (_retired.TryPop(out var cell))
        {
            _free.Push(cell);
        }

        Trim();
    }

    private void Trim()
    {
        if (_free.Count == _count && _pages.Count > 1)
        {
            (_pages, _links, _count) = ([_pages[0]], [], 0);
            _free.Clear();
            _free.TrimExcess();
            _retired.TrimExcess();
        }
    }

    private int Extend()
    {
        Invariant.Check(BitOperations.IsPow2(cellBytes) && cellBytes <= PageBytes);
        if (_count == _links.Length)
        {
            Array.Resize(ref _links, Math.Max(1, 2 * _count));
        }

        if (Bytes >> PageLog == _pages.Count)
        {
            _pages.Add(GC.AllocateUninitializedArray<byte>(PageBytes));
        }
        else if (Bytes == _pages[0].Length)
        {
            var larger = new byte[Math.Max(cellBytes, 2 * Bytes)];
            _pages[0].CopyTo(larger, 0);
            _pages[0] = larger;
        }

        return _count++;
    }

    private struct Link
    {
        public int Next;
        public int Epoch;
    }
}
