using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Races;

/// <summary>The bytes of an array or a span that a call uses.</summary>
/// <param name="Array">
/// The array; null for a span, whose owner cannot be known. A span's memory is pinned while its thread is stopped before the call.
/// </param>
/// <param name="Start">The offset in the array in bytes, or the address of the span.</param>
/// <param name="Bytes">The length of the range; always positive.</param>
internal sealed record Extent(Array? Array, long Start, long Bytes)
{
    private long Address => Array is null ? Start : Start + AddressOf(ref MemoryMarshal.GetArrayDataReference(Array));

    public static long AddressOf(ref byte memory) => Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref memory);

    /// <summary>The part of a range of elements that lies inside the array; null for none.</summary>
    public static Extent? Of(Array array, long start, long count)
    {
        var size = RuntimeHelpers.SizeOf(array.GetType().GetElementType()!.TypeHandle);
        count = Math.Min(count, array.LongLength - start);
        return start >= 0 && count > 0 ? new(array, start * size, count * size) : null;
    }

    /// <summary>
    /// Whether two ranges share a byte. Comparing addresses is safe although the garbage collector may move an array: it cannot
    /// move one that contains the pinned span, or move one onto the span.
    /// </summary>
    public bool Overlaps(Extent other) =>
        Array is not null && other.Array is not null
            ? Array == other.Array && Overlap(Start, Bytes, other.Start, other.Bytes)
            : Overlap(Address, Bytes, other.Address, other.Bytes);

    private static bool Overlap(long one, long bytes, long other, long otherBytes) => one < other + otherBytes && other < one + bytes;
}
