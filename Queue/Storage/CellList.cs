using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// A queue of bytes in linked cells of a <see cref="SlabAllocator"/>. A copy of this struct can be read with a copy of the allocator that
/// was frozen at the same time. Invariant: no cell of the list is empty.
/// </summary>
internal struct CellList
{
    private int _first;
    private int _last;
    private int _start;

    /// <summary>The number of bytes.</summary>
    public int Count { readonly get; private set; }

    public void Add(ReadOnlySpan<byte> bytes, SlabAllocator cells)
    {
        while (!bytes.IsEmpty)
        {
            var used = (_start + Count) & (cells.CellBytes - 1);
            if (used == 0)
            {
                var cell = cells.Take();
                (Count == 0 ? ref _first : ref cells.Next(_last)) = cell;
                _last = cell;
            }

            var length = Math.Min(bytes.Length, cells.CellBytes - used);
            bytes[..length].CopyTo(cells[_last][used..]);
            bytes = bytes[length..];
            Count += length;
        }
    }

    /// <summary>Fills the destination with the first bytes, and removes them.</summary>
    public void Take(Span<byte> destination, SlabAllocator cells)
    {
        CopyTo(destination, cells);
        Remove(destination.Length, cells);
    }

    /// <summary>Fills the destination with the first bytes.</summary>
    public readonly void CopyTo(Span<byte> destination, SlabAllocator cells)
    {
        foreach (var piece in Read(destination.Length, cells))
        {
            piece.CopyTo(destination);
            destination = destination[piece.Length..];
        }
    }

    /// <summary>The first bytes, in one piece for each cell.</summary>
    public readonly Pieces Read(int count, SlabAllocator cells)
    {
        Invariant.Check(count <= Count);
        return new(cells, _first, _start, count);
    }

    /// <summary>Removes the first bytes.</summary>
    public void Remove(int count, SlabAllocator cells)
    {
        Invariant.Check(count <= Count);
        Count -= count;
        var unused = _start + count + (Count == 0 ? cells.CellBytes - 1 : 0);
        for (; unused >= cells.CellBytes; unused -= cells.CellBytes)
        {
            (var freed, _first) = (_first, cells.Next(_first));
            cells.Free(freed);
        }

        _start = Count == 0 ? 0 : unused;
    }

    internal ref struct Pieces(SlabAllocator cells, int cell, int start, int count)
    {
        private int _cell = cell;
        private int _start = start;
        private int _left = count;

        public ReadOnlySpan<byte> Current { readonly get; private set; }

        public readonly Pieces GetEnumerator() => this;

        public bool MoveNext()
        {
            if (_left == 0)
            {
                return false;
            }

            Current = cells[_cell].Slice(_start, Math.Min(_left, cells.CellBytes - _start));
            (_cell, _start, _left) = (cells.Next(_cell), 0, _left - Current.Length);
            return true;
        }
    }
}
