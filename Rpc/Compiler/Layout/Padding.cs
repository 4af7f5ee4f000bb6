using Wetware.Core;

namespace Wetware.Compiler.Layout;

/// <summary>
/// The free bits between fields, managed as by a buddy allocator. There is at most one gap of each size. A size is the binary logarithm of
/// a number of bits.
/// </summary>
internal sealed class Padding
{
    public const int WordSize = 6;

    // The offset of the gap of each size, in units of that size. Invariant: a gap is the second half of a larger slot, so its offset is
    // odd. Zero means that there is none.
    private readonly int[] _gaps = new int[WordSize];

    /// <summary>The size of the smallest gap that can hold a field of the given size; null if there is none.</summary>
    public int? Fit(int size) => Array.FindIndex(_gaps, size, gap => gap != 0) is >= 0 and var found ? found : null;

    public int? Take(int size)
    {
        if (Fit(size) is not { } fit)
        {
            return null;
        }

        var offset = _gaps[fit] << (fit - size);
        _gaps[fit] = 0;
        FreeAfter(size, offset, fit);
        return offset;
    }

    /// <summary>Marks the rest of a larger slot as free, after the field at its start.</summary>
    public void FreeAfter(int size, int offset, int slotSize)
    {
        for (; size < slotSize; size++, offset /= 2)
        {
            Invariant.Check(_gaps[size] == 0 && offset % 2 == 0);
            _gaps[size] = offset + 1;
        }
    }

    public bool TryGrow(int size, int offset, int doublings)
    {
        if (size + doublings > WordSize || Enumerable.Range(0, doublings).Any(i => _gaps[size + i] != (offset >> i) + 1))
        {
            return false;
        }

        Array.Clear(_gaps, size, doublings);
        return true;
    }
}
