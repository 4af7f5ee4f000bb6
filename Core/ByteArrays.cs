using System.Buffers;
using System.Collections.Concurrent;
using System.Numerics;

namespace Wetware.Core;

/// <summary>
/// Lends byte arrays, and keeps returned ones for reuse. <see cref="ArrayPool{T}.Shared"/> keeps 32 arrays of each size for each processor.
/// That is too much after a burst of large messages, and too little for a stream of small ones. So this pool limits the bytes instead.
/// Safe for concurrent use.
/// </summary>
internal static class ByteArrays
{
    /// <summary>The most bytes that the pool keeps in large arrays. Further returned arrays are left to the garbage collector.</summary>
    public const long KeptBytesMax = 64L << 20;

    /// <summary>The most bytes that are kept in large arrays while the heap is near its limit.</summary>
    public const long TightBytesMax = 4L << 20;

    /// <summary>The number of array sizes between two powers of two. So an array is at most a quarter larger than requested.</summary>
    private const int StepsPerDoubling = 4;

    private static readonly ConcurrentDictionary<int, ConcurrentQueue<byte[]>> s_kept = [];
    private static long s_keptBytes;

    /// <summary>The bytes of the large arrays that are kept now.</summary>
    public static long KeptBytes => Volatile.Read(ref s_keptBytes);

    /// <summary>
    /// Returns an array of undefined content with at least <c>length</c> bytes. Return it to the pool, or leave it to the garbage
    /// collector.
    /// </summary>
    public static byte[] Rent(int length)
    {
        if (length <= SmallArrays.BytesMax)
        {
            return SmallArrays.Rent(length);
        }

        var size = SizeFor(length);
        if (!s_kept.TryGetValue(size, out var arrays) || !arrays.TryDequeue(out var array))
        {
            return GC.AllocateUninitializedArray<byte>(size);
        }

        Interlocked.Add(ref s_keptBytes, -size);
        return array;
    }

    /// <summary>Takes back an array from <see cref="Rent"/>. There must be no other reference to it.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length <= SmallArrays.BytesMax)
        {
            SmallArrays.Return(array);
            return;
        }

        Invariant.Check(array.Length == SizeFor(array.Length));
        var kept = Interlocked.Add(ref s_keptBytes, array.Length);
        if (kept <= TightBytesMax || (!HeapRoom.Process.IsTight && kept <= KeptBytesMax))
        {
            s_kept.GetOrAdd(array.Length, static _ => new()).Enqueue(array);
        }
        else
        {
            Interlocked.Add(ref s_keptBytes, -array.Length);
        }
    }

    /// <summary>Leaves all kept arrays to the garbage collector.</summary>
    public static void Clear()
    {
        SmallArrays.Clear();
        foreach (var arrays in s_kept.Values)
        {
            while (arrays.TryDequeue(out var array))
            {
                Interlocked.Add(ref s_keptBytes, -array.Length);
            }
        }
    }

    private static int SizeFor(int length)
    {
        var step = (int)(BitOperations.RoundUpToPowerOf2((uint)length) / 2 / StepsPerDoubling);
        return (int)Math.Min(((long)length + step - 1) / step * step, Array.MaxLength);
    }
}
