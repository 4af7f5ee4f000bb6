using System.Collections.Concurrent;
using System.Numerics;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// A pool for the buffers of bodies and their texts. Large arrays would exceed the capacity of the common pool, <see cref="ByteArrays"/>,
/// and pile up as garbage. This pool holds them by weak references, so they are reused until the garbage collector frees them. Safe for
/// concurrent use.
/// </summary>
internal static class PageBuffers
{
    /// <summary>
    /// The spare arrays, by their length. Each length is a power of two plus one, because a reader needs one more byte to see that a body
    /// exceeds its limit.
    /// </summary>
    private static readonly ConcurrentDictionary<int, ConcurrentStack<WeakReference<byte[]>>> s_spare = [];

    /// <summary>Bytes of the largest array that comes from the common pool. Most pages fit.</summary>
    private const int CommonBytesMax = 512 << 10;

    public static byte[] Rent(int length)
    {
        if (length <= CommonBytesMax)
        {
            return ByteArrays.Rent(length);
        }

        var size = (int)BitOperations.RoundUpToPowerOf2((uint)length - 1) + 1;
        var spares = s_spare.GetOrAdd(size, static _ => new());
        while (spares.TryPop(out var spare))
        {
            if (spare.TryGetTarget(out var array))
            {
                return array;
            }
        }

        return GC.AllocateUninitializedArray<byte>(size);
    }

    public static void Return(byte[] array)
    {
        if (array.Length <= CommonBytesMax)
        {
            ByteArrays.Return(array);
            return;
        }

        Invariant.Check(int.IsPow2(array.Length - 1));
        s_spare[array.Length].Push(new(array));
    }
}
