using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Raft.Log.Format;

/// <summary>Pinned memory that starts at a multiple of the page size. Writes that bypass the kernel's cache require this.</summary>
internal readonly struct AlignedBytes
{
    /// <summary>The largest possible length of a buffer.</summary>
    public static readonly int LengthMax = Array.MaxLength - Alignment;

    private const int Alignment = 4096;

    private readonly byte[] _bytes;
    private readonly int _origin;

    /// <param name="length">Its bytes.</param>
    /// <param name="isPinned">
    /// False lets the garbage collector move the memory, after which it may not be aligned. A write then goes through the kernel's cache.
    /// </param>
    public AlignedBytes(int length, bool isPinned = true)
    {
        _bytes = Core.LargeArrays.AllocateZeroed(length + Alignment, isPinned);
        _origin = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(_bytes, 0) & (Alignment - 1));
    }

    public int Length => _bytes.Length - Alignment;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Slice(int start, int length) => _bytes.AsSpan(_origin + start, length);

    /// <summary>Returns a larger buffer with the same first bytes.</summary>
    public AlignedBytes Grow(int length, int used, bool isPinned)
    {
        var grown = new AlignedBytes(length, isPinned);
        Slice(0, used).CopyTo(grown.Slice(0, used));
        return grown;
    }
}
